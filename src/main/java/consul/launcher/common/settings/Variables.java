package consul.launcher.common.settings;

import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.ValueType;
import consul.launcher.common.variable.Variable;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The declarations of all environment variables that the launcher reads: one long table without logic.
/// docs/reference.md says what each means, and `ReferenceTablesTest` keeps that page in step with this table.
///
/// Values ([Environment#read]), problems ([Settings#problems]) and warnings about misspelt names ([VariableNames]) all
/// come from here.
public final class Variables {

    /// Filled by the declarations below, and never changed afterwards.
    private static final Map<String, Variable<?>> ALL = new LinkedHashMap<>();

    private static final String CONSULS_DEFAULT = "Consul's own default applies";
    private static final String INTERFACE_REMEDY = "set it to the name of a network interface, such as eth0";
    private static final String TAG_REMEDY = "set both to the tag that the cluster's instances share, or none";
    private static final String REGION_REMEDY =
            "set it to a region such as eu-west-1; one that isn't AWS's own needs AWS_ENDPOINT_URL_EC2";
    private static final String METADATA_URL_REMEDY = "set it to a URL such as http://169.254.169.254, or unset it";
    private static final String ENDPOINT_REMEDY =
            "set it to a URL such as https://ec2.eu-central-1.amazonaws.com, or unset it";
    private static final String HOOK_REMEDY =
            "set it to the name of a lifecycle hook of the autoscaling group, which has letters, digits, "
                    + "-, _ and / only";
    private static final String AUTHORITIES_REMEDY = "set it to a readable file of certificates in PEM, or unset it";
    private static final String ACCESS_KEY_REMEDY = "give it as AWS issued it, or unset it to use the task role";
    private static final String PROXY_REMEDY =
            "set it to http://host:port or http://user:password@host:port, with special characters in the "
                    + "login as %XX, or unset it";

    // ---- How Consul is run

    public static final Variable<String> CONSUL_BIND = declare(
                    "CONSUL_BIND", ValueTypes.ADDRESS_FLAGS.requiringUtf8(), Part.CONTAINER)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> CONSUL_BIND_INTERFACE = declare(
                    "CONSUL_BIND_INTERFACE", ValueTypes.TEXT, Part.CONTAINER)
            .remedy(INTERFACE_REMEDY)
            .addTo(ALL);

    public static final Variable<String> CONSUL_CLIENT = declare(
                    "CONSUL_CLIENT", ValueTypes.ADDRESS_FLAGS.requiringUtf8(), Part.CONTAINER)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> CONSUL_CLIENT_INTERFACE = declare(
                    "CONSUL_CLIENT_INTERFACE", ValueTypes.TEXT, Part.CONTAINER)
            .remedy(INTERFACE_REMEDY)
            .addTo(ALL);

    public static final Variable<Path> CONSUL_DATA_DIR = declare(
                    "CONSUL_DATA_DIR", ValueType.PATH.requiringUtf8(), Part.CONTAINER)
            .byDefault("/consul/data")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<Path> CONSUL_CONFIG_DIR = declare(
                    "CONSUL_CONFIG_DIR", ValueType.PATH.requiringUtf8(), Part.CONTAINER)
            .byDefault("/consul/config")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> CONSUL_LOCAL_CONFIG = declare(
                    "CONSUL_LOCAL_CONFIG", ValueTypes.CONFIGURATION, Part.CONTAINER)
            .secret()
            .addTo(ALL);

    public static final Variable<String> CONSUL_UID = declare("CONSUL_UID", ValueTypes.TEXT, Part.CONTAINER)
            .remedy("set it to a user's name or number")
            .addTo(ALL);

    public static final Variable<String> CONSUL_GID = declare("CONSUL_GID", ValueTypes.TEXT, Part.CONTAINER)
            .remedy("set it to a group's name or number")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_DISABLE_PERM_MGMT = declare(
                    "CONSUL_DISABLE_PERM_MGMT", ValueTypes.PRESENCE, Part.CONTAINER)
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_ALLOW_PRIVILEGED_PORTS = declare(
                    "CONSUL_ALLOW_PRIVILEGED_PORTS", ValueTypes.PRESENCE, Part.CONTAINER)
            .addTo(ALL);

    public static final Variable<ContainerSettings.Mode> CONSUL_LAUNCHER_MODE = declare(
                    "CONSUL_LAUNCHER_MODE", ValueTypes.oneOf(ContainerSettings.Mode.class), Part.CONTAINER)
            .byDefault("supervise")
            .remedy("set it to supervise (the default) or exec")
            .ifWrongEndStart()
            .addTo(ALL);

    /// The default is below the 30 s that ECS gives a container by default (`stopTimeout`).
    public static final Variable<Duration> CONSUL_STOP_TIMEOUT = declare(
                    "CONSUL_STOP_TIMEOUT", ValueTypes.TIMEOUT, Part.CONTAINER)
            .byDefault("25s")
            .remedy("give seconds, such as 25s, fewer than the container has")
            .ifWrong("a Consul that doesn't stop is left to the container's runtime")
            .addTo(ALL);

    /// The default covers an ECS deployment: the new task's first health checks, the 300 s for which a load balancer
    /// drains the old task by default, and a `stopTimeout` of 120 s.
    public static final Variable<Duration> CONSUL_DATA_DIR_WAIT = declare(
                    "CONSUL_DATA_DIR_WAIT", ValueTypes.TIME, Part.CONTAINER)
            .byDefault("10m")
            .remedy("give a time such as 10m, or 0 for no wait")
            .ifWrong("there is no wait")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_STANDBY = declare("CONSUL_STANDBY", ValueTypes.BOOLEAN, Part.CONTAINER)
            .byDefault("false")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_LAUNCHER_DEBUG = declare(
                    "CONSUL_LAUNCHER_DEBUG", ValueTypes.BOOLEAN, Part.CONTAINER)
            .byDefault("false")
            .ifWrong("no request is logged")
            .addTo(ALL);

    public static final Variable<String> CONSUL_LAUNCHER_JVM_OPTIONS = declare(
                    "CONSUL_LAUNCHER_JVM_OPTIONS", ValueTypes.TEXT, Part.CONTAINER)
            .remedy("give options without quotes, separated by spaces")
            .addTo(ALL);

    public static final Variable<String> PATH = declare("PATH", ValueTypes.TEXT, Part.CONTAINER)
            .remedy("give directories, separated by colons")
            .addTo(ALL);

    // ---- The agent's flags

    public static final Variable<Boolean> CONSUL_SERVER = declare("CONSUL_SERVER", ValueTypes.BOOLEAN, Part.AGENT)
            .byDefault("false")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_UI = declare("CONSUL_UI", ValueTypes.BOOLEAN, Part.AGENT)
            .ifWrong("the UI is off")
            .addTo(ALL);

    public static final Variable<Integer> BOOTSTRAP_EXPECT = declare(
                    "BOOTSTRAP_EXPECT", ValueTypes.SERVER_COUNT, Part.AGENT)
            .remedy("set it to how many servers the cluster has, 3 or 5")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> TAG_KEY = declare("TAG_KEY", ValueTypes.TAG.requiringUtf8(), Part.AGENT)
            .remedy(TAG_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> TAG_VALUE = declare("TAG_VALUE", ValueTypes.TAG.requiringUtf8(), Part.AGENT)
            .remedy(TAG_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<List<String>> CONSUL_RETRY_JOIN = declare(
                    "CONSUL_RETRY_JOIN", ValueTypes.JOIN_LIST.requiringUtf8(), Part.AGENT)
            .secret()
            .remedy("give addresses, or provider=… strings in quotes, separated by spaces")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<LeaveMode> CONSUL_LEAVE = declare(
                    "CONSUL_LEAVE", ValueTypes.oneOf(LeaveMode.class), Part.AGENT)
            .byDefault("auto")
            .ifWrong("this agent never leaves")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_STALE_LOOKUPS = declare(
                    "CONSUL_STALE_LOOKUPS", ValueTypes.BOOLEAN, Part.AGENT)
            .byDefault("false")
            .ifWrong(CONSULS_DEFAULT)
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_RECONNECT_TIMEOUT = declare(
                    "CONSUL_RECONNECT_TIMEOUT", ValueTypes.timeOfAtLeast(10), Part.AGENT)
            .remedy("set it to a time of at least 10s, for example 15m")
            .ifWrong(CONSULS_DEFAULT)
            .onlyFor(Variable.Users.CLIENTS)
            .addTo(ALL);

    public static final Variable<Integer> CONSUL_MAX_CONNS_PER_CLIENT = declare(
                    "CONSUL_MAX_CONNS_PER_CLIENT", ValueTypes.wholeNumber(1, 1_000_000), Part.AGENT)
            .ifWrong(CONSULS_DEFAULT)
            .addTo(ALL);

    public static final Variable<Integer> CONSUL_RAFT_MULTIPLIER = declare(
                    "CONSUL_RAFT_MULTIPLIER", ValueTypes.wholeNumber(1, 10), Part.AGENT)
            .ifWrong(CONSULS_DEFAULT)
            .onlyFor(Variable.Users.SERVERS)
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_RPC_CLIENT_TIMEOUT = declare(
                    "CONSUL_RPC_CLIENT_TIMEOUT", ValueTypes.timeOfAtLeast(1), Part.AGENT)
            .remedy("set it to a time of at least 1s, for example 7s")
            .ifWrong(CONSULS_DEFAULT)
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_DISK_STALL_TIMEOUT = declare(
                    "CONSUL_DISK_STALL_TIMEOUT",
                    ValueTypes.timeOfAtLeast(AgentSettings.SHORTEST_STALL_SECONDS),
                    Part.AGENT)
            .remedy("set it to a time of at least 15s, for example 20s")
            .ifWrong("the launcher only warns of a stalled disk, except during a termination hook")
            .onlyFor(Variable.Users.SERVERS)
            .addTo(ALL);

    public static final Variable<String> CONSUL_STATUS_LOG =
            declare("CONSUL_STATUS_LOG", ValueTypes.TEXT, Part.AGENT).addTo(ALL);

    public static final Variable<String> AWS_REGION = declare("AWS_REGION", ValueTypes.REGION, Part.AGENT)
            .remedy(REGION_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> AWS_DEFAULT_REGION = declare(
                    "AWS_DEFAULT_REGION", ValueTypes.REGION, Part.AGENT)
            .remedy(REGION_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    // ---- Secrets of the agent's configuration

    public static final Variable<String> CONSUL_ENCRYPT = declare("CONSUL_ENCRYPT", ValueTypes.GOSSIP_KEY, Part.SECRETS)
            .secret()
            .withFileForm()
            .remedy("generate one with: consul keygen")
            .addTo(ALL);

    public static final Variable<SecuritySettings.AclDefault> CONSUL_ACL_POLICY = declare(
                    "CONSUL_ACL_POLICY", ValueTypes.oneOf(SecuritySettings.AclDefault.class), Part.SECRETS)
            .withFileForm()
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_MANAGEMENT_TOKEN = declare(
                    "CONSUL_ACL_MANAGEMENT_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_AGENT_TOKEN = declare(
                    "CONSUL_ACL_AGENT_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_DEFAULT_TOKEN = declare(
                    "CONSUL_ACL_DEFAULT_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<List<String>> CONSUL_ACL_DEFAULT_KV_READ = declare(
                    "CONSUL_ACL_DEFAULT_KV_READ", ValueTypes.KEY_PREFIXES.requiringUtf8(), Part.SECRETS)
            .remedy("give prefixes such as config/, without a slash in front and without wildcards")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_ACL_DEFAULT_ON_SERVERS = declare(
                    "CONSUL_ACL_DEFAULT_ON_SERVERS", ValueTypes.BOOLEAN, Part.SECRETS)
            .byDefault("false")
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_REPLICATION_TOKEN = declare(
                    "CONSUL_ACL_REPLICATION_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<String> CONSUL_TLS_CA = declare("CONSUL_TLS_CA", ValueTypes.CERTIFICATES, Part.SECRETS)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<String> CONSUL_TLS_CERT = declare(
                    "CONSUL_TLS_CERT", ValueTypes.CERTIFICATES, Part.SECRETS)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<String> CONSUL_TLS_KEY = declare(
                    "CONSUL_TLS_KEY", ValueTypes.PRIVATE_KEY, Part.SECRETS)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<SecuritySettings.TlsVerify> CONSUL_TLS_VERIFY = declare(
                    "CONSUL_TLS_VERIFY", ValueTypes.oneOf(SecuritySettings.TlsVerify.class), Part.SECRETS)
            .withFileForm()
            .byDefault("all")
            .addTo(ALL);

    public static final Variable<SecuritySettings.ServerAccess> CONSUL_SERVER_ACCESS = declare(
                    "CONSUL_SERVER_ACCESS", ValueTypes.oneOf(SecuritySettings.ServerAccess.class), Part.SECRETS)
            .byDefault("shared")
            .addTo(ALL);

    // ---- The metadata services

    public static final Variable<MetadataSettings.Mode> CONSUL_METADATA = declare(
                    "CONSUL_METADATA", ValueTypes.oneOf(MetadataSettings.Mode.class), Part.METADATA)
            .byDefault("auto")
            .remedy("set it to auto (the default), ec2, ecs or none")
            .addTo(ALL);

    public static final Variable<URI> AWS_EC2_METADATA_SERVICE_ENDPOINT = declare(
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT", ValueTypes.URL, Part.METADATA)
            .remedy(METADATA_URL_REMEDY)
            .addTo(ALL);

    public static final Variable<MetadataSettings.EndpointMode> AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE = declare(
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE",
                    ValueTypes.oneOf(MetadataSettings.EndpointMode.class),
                    Part.METADATA)
            .byDefault("ipv4")
            .remedy("set it to IPv4 (the default) or IPv6")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_EC2_METADATA_DISABLED = declare(
                    "AWS_EC2_METADATA_DISABLED", ValueTypes.AWS_BOOLEAN, Part.METADATA)
            .byDefault("false")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_EC2_METADATA_V1_DISABLED = declare(
                    "AWS_EC2_METADATA_V1_DISABLED", ValueTypes.AWS_BOOLEAN, Part.METADATA)
            .byDefault("false")
            .addTo(ALL);

    /// The default is that of the SDKs.
    public static final Variable<Duration> AWS_METADATA_SERVICE_TIMEOUT = declare(
                    "AWS_METADATA_SERVICE_TIMEOUT", ValueTypes.secondsUpTo(60), Part.METADATA)
            .byDefault("1")
            .addTo(ALL);

    /// The SDKs try once (Python) or four times (Java). A container may start before the route to its metadata exists.
    public static final Variable<Integer> AWS_METADATA_SERVICE_NUM_ATTEMPTS = declare(
                    "AWS_METADATA_SERVICE_NUM_ATTEMPTS", ValueTypes.wholeNumber(1, 1000), Part.METADATA)
            .byDefault("3")
            .addTo(ALL);

    public static final Variable<URI> ECS_CONTAINER_METADATA_URI_V4 = declare(
                    "ECS_CONTAINER_METADATA_URI_V4", ValueTypes.URL, Part.METADATA)
            .remedy(METADATA_URL_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_EXECUTION_ENV =
            declare("AWS_EXECUTION_ENV", ValueTypes.TEXT, Part.METADATA).addTo(ALL);

    public static final Variable<String> KUBERNETES_SERVICE_HOST =
            declare("KUBERNETES_SERVICE_HOST", ValueTypes.TEXT, Part.METADATA).addTo(ALL);

    // ---- Recovery of the quorum

    public static final Variable<RecoveryMode> CONSUL_QUORUM_RECOVERY = declare(
                    "CONSUL_QUORUM_RECOVERY", ValueTypes.oneOf(RecoveryMode.class), Part.RECOVERY)
            .byDefault("advise")
            .remedy("set it to advise (the default), auto or off")
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_QUORUM_RECOVERY_CONFIRM = declare(
                    "CONSUL_QUORUM_RECOVERY_CONFIRM",
                    ValueTypes.timeOfAtLeast(RecoverySettings.ELECTION_SECONDS),
                    Part.RECOVERY)
            .byDefault("60s")
            .remedy("set it to a time of at least 10s, for example 60s or 2m")
            .addTo(ALL);

    /// The default includes the time that EC2 takes to report `terminated`: half a minute to more than a minute.
    public static final Variable<Duration> CONSUL_QUORUM_RECOVERY_MAX_LOSS = declare(
                    "CONSUL_QUORUM_RECOVERY_MAX_LOSS", ValueTypes.TIME_OR_ANY, Part.RECOVERY)
            .byDefault("2m")
            .remedy("set it to a time such as 30s or 5m, or to any")
            .addTo(ALL);

    // ---- Snapshots

    public static final Variable<SnapshotSettings.Location> CONSUL_SNAPSHOT_URL = declare(
                    "CONSUL_SNAPSHOT_URL", ValueTypes.SNAPSHOT_LOCATION, Part.SNAPSHOT)
            .remedy("set it to s3://bucket/prefix, with ?sse=aws:kms behind it if uploads must say so, or to "
                    + "file:///path")
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_SNAPSHOT_INTERVAL = declare(
                    "CONSUL_SNAPSHOT_INTERVAL", ValueTypes.timeOfAtLeast(1), Part.SNAPSHOT)
            .byDefault("1h")
            .remedy("set it to a time of at least 1s, for example 30m or 1h")
            .addTo(ALL);

    public static final Variable<Integer> CONSUL_SNAPSHOT_RETAIN = declare(
                    "CONSUL_SNAPSHOT_RETAIN", ValueTypes.wholeNumber(0, 999_999), Part.SNAPSHOT)
            .byDefault("30")
            .remedy("set it to how many snapshots are kept, or to 0 for all")
            .ifWrong("no snapshot is deleted")
            .addTo(ALL);

    public static final Variable<RecoveryMode> CONSUL_SNAPSHOT_RESTORE = declare(
                    "CONSUL_SNAPSHOT_RESTORE", ValueTypes.oneOf(RecoveryMode.class), Part.SNAPSHOT)
            .byDefault("auto")
            .remedy("set it to auto (the default), advise or off")
            .ifWrong("no snapshot is restored automatically")
            .addTo(ALL);

    public static final Variable<URI> AWS_ENDPOINT_URL_S3 = declare(
                    "AWS_ENDPOINT_URL_S3", ValueTypes.URL, Part.SNAPSHOT)
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    public static final Variable<Path> TMPDIR =
            declare("TMPDIR", ValueType.PATH, Part.SNAPSHOT).byDefault("/tmp").addTo(ALL);

    // ---- Lifecycle hooks

    public static final Variable<String> CONSUL_LAUNCH_HOOK = declare(
                    "CONSUL_LAUNCH_HOOK", ValueTypes.HOOK_NAME, Part.HOOKS)
            .remedy(HOOK_REMEDY)
            .ifWrong("that hook isn't completed")
            .addTo(ALL);

    public static final Variable<String> CONSUL_TERMINATION_HOOK = declare(
                    "CONSUL_TERMINATION_HOOK", ValueTypes.HOOK_NAME, Part.HOOKS)
            .remedy(HOOK_REMEDY)
            .ifWrong("that hook isn't completed")
            .addTo(ALL);

    public static final Variable<String> CONSUL_AUTOSCALING_GROUP = declare(
                    "CONSUL_AUTOSCALING_GROUP", ValueTypes.TEXT, Part.HOOKS)
            .remedy("set it to the name of the servers' autoscaling group")
            .addTo(ALL);

    public static final Variable<URI> AWS_ENDPOINT_URL_AUTO_SCALING = declare(
                    "AWS_ENDPOINT_URL_AUTO_SCALING", ValueTypes.URL, Part.HOOKS)
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    // ---- The agent's API

    public static final Variable<String> CONSUL_HTTP_ADDR = declare(
                    "CONSUL_HTTP_ADDR", ValueTypes.API_ADDRESS, Part.CONSUL_API)
            .remedy("give host:port, http://host:port, https://host:port or unix:///path/of/socket")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_HTTP_SSL = declare(
                    "CONSUL_HTTP_SSL", ValueTypes.GO_BOOLEAN, Part.CONSUL_API)
            .byDefault("false")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_HTTP_SSL_VERIFY = declare(
                    "CONSUL_HTTP_SSL_VERIFY", ValueTypes.GO_BOOLEAN, Part.CONSUL_API)
            .byDefault("true")
            .addTo(ALL);

    public static final Variable<String> CONSUL_HTTP_TOKEN = declare(
                    "CONSUL_HTTP_TOKEN", ValueTypes.ACL_TOKEN, Part.CONSUL_API)
            .secret()
            .withFileForm()
            .addTo(ALL);

    public static final Variable<Path> CONSUL_CACERT =
            declare("CONSUL_CACERT", ValueType.PATH, Part.CONSUL_API).addTo(ALL);

    public static final Variable<Path> CONSUL_CAPATH =
            declare("CONSUL_CAPATH", ValueType.PATH, Part.CONSUL_API).addTo(ALL);

    public static final Variable<Path> CONSUL_CLIENT_CERT =
            declare("CONSUL_CLIENT_CERT", ValueType.PATH, Part.CONSUL_API).addTo(ALL);

    public static final Variable<Path> CONSUL_CLIENT_KEY =
            declare("CONSUL_CLIENT_KEY", ValueType.PATH, Part.CONSUL_API).addTo(ALL);

    public static final Variable<String> CONSUL_TLS_SERVER_NAME = declare(
                    "CONSUL_TLS_SERVER_NAME", ValueTypes.HOST_NAME, Part.CONSUL_API)
            .remedy("give the name in the agent's certificate alone, such as server.dc1.consul")
            .addTo(ALL);

    // ---- The AWS APIs

    public static final Variable<URI> AWS_ENDPOINT_URL_EC2 = declare(
                    "AWS_ENDPOINT_URL_EC2", ValueTypes.URL, Part.EC2_API)
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    public static final Variable<URI> AWS_ENDPOINT_URL = declare("AWS_ENDPOINT_URL", ValueTypes.URL, Part.EC2_API)
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    public static final Variable<Boolean> AWS_IGNORE_CONFIGURED_ENDPOINT_URLS = declare(
                    "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", ValueTypes.AWS_BOOLEAN, Part.EC2_API)
            .byDefault("false")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_USE_FIPS_ENDPOINT = declare(
                    "AWS_USE_FIPS_ENDPOINT", ValueTypes.AWS_BOOLEAN, Part.EC2_API)
            .byDefault("false")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_USE_DUALSTACK_ENDPOINT = declare(
                    "AWS_USE_DUALSTACK_ENDPOINT", ValueTypes.AWS_BOOLEAN, Part.EC2_API)
            .addTo(ALL);

    public static final Variable<String> AWS_CONFIG_FILE =
            declare("AWS_CONFIG_FILE", ValueTypes.TEXT, Part.EC2_API).addTo(ALL);

    public static final Variable<Path> AWS_CA_BUNDLE = declare("AWS_CA_BUNDLE", ValueType.PATH, Part.EC2_API)
            .remedy(AUTHORITIES_REMEDY)
            .addTo(ALL);

    public static final Variable<Path> SSL_CERT_FILE = declare("SSL_CERT_FILE", ValueType.PATH, Part.EC2_API)
            .remedy(AUTHORITIES_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_ACCESS_KEY_ID = declare("AWS_ACCESS_KEY_ID", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .remedy(ACCESS_KEY_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_SECRET_ACCESS_KEY = declare(
                    "AWS_SECRET_ACCESS_KEY", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .remedy(ACCESS_KEY_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_SESSION_TOKEN = declare("AWS_SESSION_TOKEN", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .remedy(ACCESS_KEY_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_CONTAINER_CREDENTIALS_RELATIVE_URI = declare(
                    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .remedy("pass it on unchanged")
            .addTo(ALL);

    public static final Variable<String> AWS_CONTAINER_CREDENTIALS_FULL_URI = declare(
                    "AWS_CONTAINER_CREDENTIALS_FULL_URI", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .remedy("pass it on unchanged")
            .addTo(ALL);

    // ---- Proxies

    public static final Variable<Proxies.Server> HTTP_PROXY = declare("HTTP_PROXY", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<Proxies.Server> HTTP_PROXY_LOWER_CASE = declare(
                    "http_proxy", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<Proxies.Server> HTTPS_PROXY = declare("HTTPS_PROXY", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<Proxies.Server> HTTPS_PROXY_LOWER_CASE = declare(
                    "https_proxy", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<List<String>> NO_PROXY =
            declare("NO_PROXY", ValueTypes.HOST_LIST, Part.PROXY).addTo(ALL);

    public static final Variable<List<String>> NO_PROXY_LOWER_CASE =
            declare("no_proxy", ValueTypes.HOST_LIST, Part.PROXY).addTo(ALL);

    // ---- The launcher's own, which are not for users

    /// The directory in which the launcher is installed.
    public static final Variable<Path> CONSUL_LAUNCHER_HOME =
            declare("CONSUL_LAUNCHER_HOME", ValueType.PATH, Part.STARTER).addTo(ALL);

    /// The descriptor on which the starter expects the command to exec.
    public static final Variable<String> CONSUL_LAUNCHER_DECISION = declare(
                    "CONSUL_LAUNCHER_DECISION", ValueTypes.TEXT, Part.STARTER)
            .remedy("unset it")
            .addTo(ALL);

    /// Tells the launcher about the init process that the starter used.
    public static final Variable<String> CONSUL_LAUNCHER_INIT = declare(
                    "CONSUL_LAUNCHER_INIT", ValueTypes.TEXT, Part.STARTER)
            .remedy("unset it")
            .addTo(ALL);

    /// The names in the environment that the starter's shell doesn't pass on, each followed by `=`.
    public static final Variable<String> CONSUL_LAUNCHER_DROPPED = declare(
                    "CONSUL_LAUNCHER_DROPPED", ValueTypes.TEXT, Part.STARTER)
            .secret()
            .remedy("unset it")
            .addTo(ALL);

    /// The server's `ports.https` if it isn't 8501, for the requests to other servers; 0 if it is closed.
    public static final Variable<Integer> CONSUL_LAUNCHER_HTTPS_PORT = declare(
                    "CONSUL_LAUNCHER_HTTPS_PORT", ValueTypes.wholeNumber(0, 65_535), Part.STARTER)
            .remedy("unset it")
            .addTo(ALL);

    /// How other servers are asked by HTTPS, if the user's own configuration sets up TLS.
    public static final Variable<ConfiguredHttps> CONSUL_LAUNCHER_CONFIGURED_HTTPS = declare(
                    "CONSUL_LAUNCHER_CONFIGURED_HTTPS",
                    ValueType.of("what the launcher has written", "{\"port\":8501}", ConfiguredHttps::parse),
                    Part.STARTER)
            .remedy("unset it")
            .addTo(ALL);

    /// The tag in `-retry-join` if it isn't that of `TAG_KEY` and `TAG_VALUE`.
    public static final Variable<String> CONSUL_LAUNCHER_OTHER_TAG =
            declare("CONSUL_LAUNCHER_OTHER_TAG", ValueTypes.TEXT, Part.STARTER).addTo(ALL);

    private Variables() {}

    /// All variables, with the `_FILE` forms, in the order of their declarations.
    public static List<Variable<?>> all() {
        return List.copyOf(ALL.values());
    }

    public static List<Variable<?>> of(Part part) {
        return ALL.values().stream().filter(variable -> variable.part() == part).toList();
    }

    public static Optional<Variable<?>> named(String name) {
        return Optional.ofNullable(ALL.get(name));
    }

    private static <T> Variable.Builder<T> declare(String name, ValueType<T> type, Part part) {
        return new Variable.Builder<>(name, type, part);
    }
}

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
///
/// Values ([Environment#read]), problems ([Settings#problems]), warnings about misspelt names ([VariableNames]) and
/// the tables in docs/reference.md all come from here. After a change, `ReferenceTablesTest` says how to update the
/// page.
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
                    + "password as %XX, or unset it";

    // ---- How Consul is run

    public static final Variable<String> CONSUL_BIND = declare(
                    "CONSUL_BIND", ValueTypes.ADDRESS_FLAGS.requiringUtf8(), Part.CONTAINER)
            .meaning("Consul's bind address, as an address or as whole flags (`-bind=10.0.0.1`)")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> CONSUL_BIND_INTERFACE = declare(
                    "CONSUL_BIND_INTERFACE", ValueTypes.TEXT, Part.CONTAINER)
            .meaning("an interface whose first address is the bind address")
            .remedy(INTERFACE_REMEDY)
            .addTo(ALL);

    public static final Variable<String> CONSUL_CLIENT = declare(
                    "CONSUL_CLIENT", ValueTypes.ADDRESS_FLAGS.requiringUtf8(), Part.CONTAINER)
            .meaning("where Consul's API and DNS listen, as an address or as whole flags (`-client=10.0.0.1`)")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> CONSUL_CLIENT_INTERFACE = declare(
                    "CONSUL_CLIENT_INTERFACE", ValueTypes.TEXT, Part.CONTAINER)
            .meaning("an interface at whose first address Consul's API and DNS listen")
            .remedy(INTERFACE_REMEDY)
            .addTo(ALL);

    public static final Variable<Path> CONSUL_DATA_DIR = declare(
                    "CONSUL_DATA_DIR", ValueType.PATH.requiringUtf8(), Part.CONTAINER)
            .byDefault("/consul/data")
            .meaning("Consul's data directory")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<Path> CONSUL_CONFIG_DIR = declare(
                    "CONSUL_CONFIG_DIR", ValueType.PATH.requiringUtf8(), Part.CONTAINER)
            .byDefault("/consul/config")
            .meaning("Consul's configuration directory")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> CONSUL_LOCAL_CONFIG = declare(
                    "CONSUL_LOCAL_CONFIG", ValueTypes.CONFIGURATION, Part.CONTAINER)
            .secret()
            .meaning("configuration, written to `local.json`")
            .addTo(ALL);

    public static final Variable<String> CONSUL_UID = declare("CONSUL_UID", ValueTypes.TEXT, Part.CONTAINER)
            .meaning("Consul's user, if not `consul`")
            .remedy("set it to a user's name or number")
            .addTo(ALL);

    public static final Variable<String> CONSUL_GID = declare("CONSUL_GID", ValueTypes.TEXT, Part.CONTAINER)
            .meaning("Consul's group, if not `consul`")
            .remedy("set it to a group's name or number")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_DISABLE_PERM_MGMT = declare(
                    "CONSUL_DISABLE_PERM_MGMT", ValueTypes.PRESENCE, Part.CONTAINER)
            .meaning("if set: don't change the owner of any directory, or the user that Consul runs as")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_ALLOW_PRIVILEGED_PORTS = declare(
                    "CONSUL_ALLOW_PRIVILEGED_PORTS", ValueTypes.PRESENCE, Part.CONTAINER)
            .meaning("if set: let Consul bind ports below 1024")
            .addTo(ALL);

    public static final Variable<ContainerSettings.Mode> CONSUL_LAUNCHER_MODE = declare(
                    "CONSUL_LAUNCHER_MODE", ValueTypes.oneOf(ContainerSettings.Mode.class), Part.CONTAINER)
            .byDefault("supervise")
            .meaning("`supervise`: Consul is a child; `exec`: Consul replaces the launcher's process")
            .remedy("set it to supervise (the default) or exec")
            .ifWrongEndStart()
            .addTo(ALL);

    /// The default is below the 30 s that ECS gives a container by default (`stopTimeout`).
    public static final Variable<Duration> CONSUL_STOP_TIMEOUT = declare(
                    "CONSUL_STOP_TIMEOUT", ValueTypes.TIMEOUT, Part.CONTAINER)
            .byDefault("25s")
            .meaning("the longest time that Consul has [to exit](stopping.md) after a stop signal")
            .remedy("give seconds, such as 25s, fewer than the container has")
            .ifWrong("a Consul that doesn't stop is left to the container's runtime")
            .addTo(ALL);

    /// The default covers an ECS deployment: the new task's first health checks, the 300 s for which a load balancer
    /// drains the old task by default, and a `stopTimeout` of 120 s.
    public static final Variable<Duration> CONSUL_DATA_DIR_WAIT = declare(
                    "CONSUL_DATA_DIR_WAIT", ValueTypes.TIME, Part.CONTAINER)
            .byDefault("10m")
            .meaning("how long to wait for [a data directory that is in use](deploying.md#two-tasks-on-one-volume);"
                    + " `0` for no wait")
            .remedy("give a time such as 10m, or 0 for no wait")
            .ifWrong("there is no wait")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_STANDBY = declare("CONSUL_STANDBY", ValueTypes.BOOLEAN, Part.CONTAINER)
            .byDefault("false")
            .meaning("`true`: [a standby](availability.md#a-standby-client), which runs Consul only while the"
                    + " regular client's task is away")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_LAUNCHER_DEBUG = declare(
                    "CONSUL_LAUNCHER_DEBUG", ValueTypes.BOOLEAN, Part.CONTAINER)
            .byDefault("false")
            .meaning("`true`: [log each request](alarms.md#debugging) to the metadata service, AWS and Consul")
            .ifWrong("no request is logged")
            .addTo(ALL);

    public static final Variable<String> CONSUL_LAUNCHER_JVM_OPTIONS = declare(
                    "CONSUL_LAUNCHER_JVM_OPTIONS", ValueTypes.TEXT, Part.CONTAINER)
            .meaning("options for the launcher's JVM, without quotes. That JVM ignores `JAVA_TOOL_OPTIONS`,"
                    + " `JDK_JAVA_OPTIONS` and `_JAVA_OPTIONS`, with a warning. To silence the warning, set this"
                    + " variable, even to nothing")
            .remedy("give options without quotes, separated by spaces")
            .addTo(ALL);

    public static final Variable<String> PATH = declare("PATH", ValueTypes.TEXT, Part.CONTAINER)
            .meaning("where `consul` and other programs are looked for")
            .remedy("give directories, separated by colons")
            .addTo(ALL);

    // ---- The agent's flags

    public static final Variable<Boolean> CONSUL_SERVER = declare("CONSUL_SERVER", ValueTypes.BOOLEAN, Part.AGENT)
            .byDefault("false")
            .meaning("`true`: run a server, like the argument `-server`")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_UI = declare("CONSUL_UI", ValueTypes.BOOLEAN, Part.AGENT)
            .meaning("whether to serve the UI; if unset, only servers do")
            .ifWrong("the UI is off")
            .addTo(ALL);

    public static final Variable<Integer> BOOTSTRAP_EXPECT = declare(
                    "BOOTSTRAP_EXPECT", ValueTypes.SERVER_COUNT, Part.AGENT)
            .meaning("number of servers; if unset, a server joins a cluster but never bootstraps one")
            .remedy("set it to how many servers the cluster has, 3 or 5")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> TAG_KEY = declare("TAG_KEY", ValueTypes.TAG.requiringUtf8(), Part.AGENT)
            .meaning("join the instances that have this EC2 tag. If unset, the launcher uses the tag in a"
                    + " `provider=aws` join string")
            .remedy(TAG_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> TAG_VALUE = declare("TAG_VALUE", ValueTypes.TAG.requiringUtf8(), Part.AGENT)
            .meaning(
                    "the EC2 tag's value, with `*` and `?` as wildcards. Every server's instance must match, and every match must run an agent")
            .remedy(TAG_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<List<String>> CONSUL_RETRY_JOIN = declare(
                    "CONSUL_RETRY_JOIN", ValueTypes.JOIN_LIST.requiringUtf8(), Part.AGENT)
            .secret()
            .meaning("addresses or quoted `provider=…` strings to join, separated by spaces or commas")
            .remedy("give addresses, or provider=… strings in quotes, separated by spaces")
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<LeaveMode> CONSUL_LEAVE = declare(
                    "CONSUL_LEAVE", ValueTypes.oneOf(LeaveMode.class), Part.AGENT)
            .byDefault("auto")
            .meaning("[whether an agent leaves](stopping.md#leaving) when it stops")
            .ifWrong("this agent never leaves")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_STALE_LOOKUPS = declare(
                    "CONSUL_STALE_LOOKUPS", ValueTypes.BOOLEAN, Part.AGENT)
            .byDefault("false")
            .meaning(
                    "`true`: [any server answers HTTP lookups](availability.md#stale-lookups), so answers can be outdated")
            .ifWrong(CONSULS_DEFAULT)
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_RECONNECT_TIMEOUT = declare(
                    "CONSUL_RECONNECT_TIMEOUT", ValueTypes.timeOfAtLeast(10), Part.AGENT)
            .meaning("how long [a failed client](availability.md#a-client-that-vanishes) stays in the catalog;"
                    + " if unset, 72 hours")
            .remedy("set it to a time of at least 10s, for example 15m")
            .ifWrong(CONSULS_DEFAULT)
            .onlyFor(Variable.Users.CLIENTS)
            .addTo(ALL);

    public static final Variable<Integer> CONSUL_MAX_CONNS_PER_CLIENT = declare(
                    "CONSUL_MAX_CONNS_PER_CLIENT", ValueTypes.wholeNumber(1, 1_000_000), Part.AGENT)
            .meaning("how many [connections](availability.md#many-connections) the API takes from one address;"
                    + " if unset, 200")
            .ifWrong(CONSULS_DEFAULT)
            .addTo(ALL);

    public static final Variable<Integer> CONSUL_RAFT_MULTIPLIER = declare(
                    "CONSUL_RAFT_MULTIPLIER", ValueTypes.wholeNumber(1, 10), Part.AGENT)
            .meaning(
                    "servers only: scales the time until [a silent leader](availability.md#a-leader-that-dies-without-warning)"
                            + " is replaced; if unset, 5")
            .ifWrong(CONSULS_DEFAULT)
            .onlyFor(Variable.Users.SERVERS)
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_RPC_CLIENT_TIMEOUT = declare(
                    "CONSUL_RPC_CLIENT_TIMEOUT", ValueTypes.timeOfAtLeast(1), Part.AGENT)
            .meaning("how long the agent waits for [a server's answer](availability.md#the-rpc-timeout);"
                    + " if unset, 60 s")
            .remedy("set it to a time of at least 1s, for example 7s")
            .ifWrong(CONSULS_DEFAULT)
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_DISK_STALL_TIMEOUT = declare(
                    "CONSUL_DISK_STALL_TIMEOUT",
                    ValueTypes.timeOfAtLeast(AgentSettings.SHORTEST_STALL_SECONDS),
                    Part.AGENT)
            .meaning(
                    "servers only: after this time [a leader whose disk stalls](availability.md#a-leader-whose-disk-stalls)"
                            + " is killed; if unset, only during a termination hook")
            .remedy("set it to a time of at least 15s, for example 20s")
            .ifWrong("the launcher only warns of a stalled disk, except during a termination hook")
            .onlyFor(Variable.Users.SERVERS)
            .addTo(ALL);

    public static final Variable<String> CONSUL_STATUS_LOG = declare("CONSUL_STATUS_LOG", ValueTypes.TEXT, Part.AGENT)
            .meaning("servers only: turns [the status line](alarms.md#the-status-line) on. The value becomes that"
                    + " line's `mark`")
            .addTo(ALL);

    public static final Variable<String> AWS_REGION = declare("AWS_REGION", ValueTypes.REGION, Part.AGENT)
            .meaning("region of the search by tag and of the AWS APIs; if unset, taken from metadata")
            .remedy(REGION_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    public static final Variable<String> AWS_DEFAULT_REGION = declare(
                    "AWS_DEFAULT_REGION", ValueTypes.REGION, Part.AGENT)
            .meaning("used if `AWS_REGION` is unset")
            .remedy(REGION_REMEDY)
            .ifWrongEndStart()
            .addTo(ALL);

    // ---- Secrets of the agent's configuration

    public static final Variable<String> CONSUL_ENCRYPT = declare("CONSUL_ENCRYPT", ValueTypes.GOSSIP_KEY, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("the gossip key, `encrypt`")
            .remedy("generate one with: consul keygen")
            .addTo(ALL);

    public static final Variable<SecuritySettings.AclDefault> CONSUL_ACL_POLICY = declare(
                    "CONSUL_ACL_POLICY", ValueTypes.oneOf(SecuritySettings.AclDefault.class), Part.SECRETS)
            .withFileForm()
            .meaning("turns [ACLs](acl.md) on, with this `default_policy`. A management token implies `deny`")
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_MANAGEMENT_TOKEN = declare(
                    "CONSUL_ACL_MANAGEMENT_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("servers only: `acl.tokens.initial_management`. The leader uses it to create the agent token"
                    + " and the default token")
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_AGENT_TOKEN = declare(
                    "CONSUL_ACL_AGENT_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("`acl.tokens.agent`")
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_DEFAULT_TOKEN = declare(
                    "CONSUL_ACL_DEFAULT_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("`acl.tokens.default`")
            .addTo(ALL);

    public static final Variable<List<String>> CONSUL_ACL_DEFAULT_KV_READ = declare(
                    "CONSUL_ACL_DEFAULT_KV_READ", ValueTypes.KEY_PREFIXES.requiringUtf8(), Part.SECRETS)
            .meaning("servers only: the KV prefixes that [the default token](acl.md#tokens) may read")
            .remedy("give prefixes such as config/, without a slash in front and without wildcards")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_ACL_DEFAULT_ON_SERVERS = declare(
                    "CONSUL_ACL_DEFAULT_ON_SERVERS", ValueTypes.BOOLEAN, Part.SECRETS)
            .byDefault("false")
            .meaning("`true`: a server uses the default token too, for [its own services and DNS]"
                    + "(acl.md#servers-with-services-or-dns)")
            .addTo(ALL);

    public static final Variable<String> CONSUL_ACL_REPLICATION_TOKEN = declare(
                    "CONSUL_ACL_REPLICATION_TOKEN", ValueTypes.ACL_TOKEN, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("`acl.tokens.replication`")
            .addTo(ALL);

    public static final Variable<String> CONSUL_TLS_CA = declare("CONSUL_TLS_CA", ValueTypes.CERTIFICATES, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("turns [TLS](acl.md#tls) on: the authorities that sign the servers' certificate")
            .addTo(ALL);

    public static final Variable<String> CONSUL_TLS_CERT = declare(
                    "CONSUL_TLS_CERT", ValueTypes.CERTIFICATES, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("servers only: the certificate for `server.DATACENTER.consul`, then any intermediate ones")
            .addTo(ALL);

    public static final Variable<String> CONSUL_TLS_KEY = declare(
                    "CONSUL_TLS_KEY", ValueTypes.PRIVATE_KEY, Part.SECRETS)
            .secret()
            .withFileForm()
            .meaning("servers only: the key of `CONSUL_TLS_CERT`")
            .addTo(ALL);

    public static final Variable<SecuritySettings.TlsVerify> CONSUL_TLS_VERIFY = declare(
                    "CONSUL_TLS_VERIFY", ValueTypes.oneOf(SecuritySettings.TlsVerify.class), Part.SECRETS)
            .withFileForm()
            .byDefault("all")
            .meaning("servers only: which connections must use TLS, for [a running cluster](acl.md#a-running-cluster)")
            .addTo(ALL);

    public static final Variable<SecuritySettings.ServerAccess> CONSUL_SERVER_ACCESS = declare(
                    "CONSUL_SERVER_ACCESS", ValueTypes.oneOf(SecuritySettings.ServerAccess.class), Part.SECRETS)
            .byDefault("shared")
            .meaning("servers only: `strict` [closes the servers' API](acl.md#between-clients-and-servers) to clients")
            .addTo(ALL);

    // ---- The metadata services

    public static final Variable<MetadataSettings.Mode> CONSUL_METADATA = declare(
                    "CONSUL_METADATA", ValueTypes.oneOf(MetadataSettings.Mode.class), Part.METADATA)
            .byDefault("auto")
            .meaning("the metadata service that gives name, address and region. Even with `none` the launcher uses"
                    + " the instance profile's credentials, unless `AWS_EC2_METADATA_DISABLED=true`")
            .remedy("set it to auto (the default), ec2, ecs or none")
            .addTo(ALL);

    public static final Variable<URI> AWS_EC2_METADATA_SERVICE_ENDPOINT = declare(
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT", ValueTypes.URL, Part.METADATA)
            .meaning("another address of EC2's metadata service")
            .remedy(METADATA_URL_REMEDY)
            .addTo(ALL);

    public static final Variable<MetadataSettings.EndpointMode> AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE = declare(
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE",
                    ValueTypes.oneOf(MetadataSettings.EndpointMode.class),
                    Part.METADATA)
            .byDefault("ipv4")
            .meaning("whether the metadata service is asked by IPv4 or IPv6, if no endpoint is set")
            .remedy("set it to IPv4 (the default) or IPv6")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_EC2_METADATA_DISABLED = declare(
                    "AWS_EC2_METADATA_DISABLED", ValueTypes.AWS_BOOLEAN, Part.METADATA)
            .byDefault("false")
            .meaning("`true`: never ask EC2's metadata service")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_EC2_METADATA_V1_DISABLED = declare(
                    "AWS_EC2_METADATA_V1_DISABLED", ValueTypes.AWS_BOOLEAN, Part.METADATA)
            .byDefault("false")
            .meaning("`true`: use only IMDSv2, with a session token")
            .addTo(ALL);

    /// The default is that of the SDKs.
    public static final Variable<Duration> AWS_METADATA_SERVICE_TIMEOUT = declare(
                    "AWS_METADATA_SERVICE_TIMEOUT", ValueTypes.secondsUpTo(60), Part.METADATA)
            .byDefault("1")
            .meaning("timeout of one request to a metadata service")
            .addTo(ALL);

    /// The SDKs try once (Python) or four times (Java). A container may start before the route to its metadata exists.
    public static final Variable<Integer> AWS_METADATA_SERVICE_NUM_ATTEMPTS = declare(
                    "AWS_METADATA_SERVICE_NUM_ATTEMPTS", ValueTypes.wholeNumber(1, 1000), Part.METADATA)
            .byDefault("3")
            .meaning("how often a request to a metadata service is tried")
            .addTo(ALL);

    public static final Variable<URI> ECS_CONTAINER_METADATA_URI_V4 = declare(
                    "ECS_CONTAINER_METADATA_URI_V4", ValueTypes.URL, Part.METADATA)
            .meaning("the task's metadata. ECS sets it; pass it on")
            .remedy(METADATA_URL_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_EXECUTION_ENV = declare(
                    "AWS_EXECUTION_ENV", ValueTypes.TEXT, Part.METADATA)
            .meaning("ECS sets it. The launcher uses it to recognise [a server on"
                    + " Fargate](guide.md#servers-on-fargate)")
            .addTo(ALL);

    public static final Variable<String> KUBERNETES_SERVICE_HOST = declare(
                    "KUBERNETES_SERVICE_HOST", ValueTypes.TEXT, Part.METADATA)
            .meaning("Kubernetes sets it. The launcher uses it to recognise [a pod](guide.md#name-and-address)")
            .addTo(ALL);

    // ---- Recovery of the quorum

    public static final Variable<RecoveryMode> CONSUL_QUORUM_RECOVERY = declare(
                    "CONSUL_QUORUM_RECOVERY", ValueTypes.oneOf(RecoveryMode.class), Part.RECOVERY)
            .byDefault("advise")
            .meaning("what to do about a [lost quorum](recovery.md)")
            .remedy("set it to advise (the default), auto or off")
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_QUORUM_RECOVERY_CONFIRM = declare(
                    "CONSUL_QUORUM_RECOVERY_CONFIRM",
                    ValueTypes.timeOfAtLeast(RecoverySettings.ELECTION_SECONDS),
                    Part.RECOVERY)
            .byDefault("60s")
            .meaning("how long there must be no leader before the quorum counts as lost")
            .remedy("set it to a time of at least 10s, for example 60s or 2m")
            .addTo(ALL);

    /// The default includes the time that EC2 takes to report `terminated`: half a minute to more than a minute.
    public static final Variable<Duration> CONSUL_QUORUM_RECOVERY_MAX_LOSS = declare(
                    "CONSUL_QUORUM_RECOVERY_MAX_LOSS", ValueTypes.TIME_OR_ANY, Part.RECOVERY)
            .byDefault("2m")
            .meaning("the longest period of writes that a recovery may lose")
            .remedy("set it to a time such as 30s or 5m, or to any")
            .addTo(ALL);

    // ---- Snapshots

    public static final Variable<SnapshotSettings.Location> CONSUL_SNAPSHOT_URL = declare(
                    "CONSUL_SNAPSHOT_URL", ValueTypes.SNAPSHOT_LOCATION, Part.SNAPSHOT)
            .meaning("where [snapshots](snapshots.md) are kept: `s3://bucket/prefix`, `file:///path`")
            .remedy("set it to s3://bucket/prefix, with ?sse=aws:kms behind it if uploads must say so, or to "
                    + "file:///path")
            .addTo(ALL);

    public static final Variable<Duration> CONSUL_SNAPSHOT_INTERVAL = declare(
                    "CONSUL_SNAPSHOT_INTERVAL", ValueTypes.timeOfAtLeast(1), Part.SNAPSHOT)
            .byDefault("1h")
            .meaning("time between two snapshots")
            .remedy("set it to a time of at least 1s, for example 30m or 1h")
            .addTo(ALL);

    public static final Variable<Integer> CONSUL_SNAPSHOT_RETAIN = declare(
                    "CONSUL_SNAPSHOT_RETAIN", ValueTypes.wholeNumber(0, 999_999), Part.SNAPSHOT)
            .byDefault("30")
            .meaning("how many snapshots are kept, `0` for all")
            .remedy("set it to how many snapshots are kept, or to 0 for all")
            .ifWrong("no snapshot is deleted")
            .addTo(ALL);

    public static final Variable<RecoveryMode> CONSUL_SNAPSHOT_RESTORE = declare(
                    "CONSUL_SNAPSHOT_RESTORE", ValueTypes.oneOf(RecoveryMode.class), Part.SNAPSHOT)
            .byDefault("auto")
            .meaning("whether the launcher restores the newest snapshot after the loss of all servers, or only"
                    + " advises it")
            .remedy("set it to auto (the default), advise or off")
            .ifWrong("no snapshot is restored automatically")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_SNAPSHOT_OVERWRITE = declare(
                    "CONSUL_SNAPSHOT_OVERWRITE", ValueTypes.BOOLEAN, Part.SNAPSHOT)
            .byDefault("false")
            .meaning("`true`: an automatic restore goes ahead even if [applications have"
                    + " written](snapshots.md#applications-that-write-meanwhile) to the new cluster, and saves their"
                    + " data first")
            .ifWrong("no restore replaces what was written")
            .addTo(ALL);

    public static final Variable<URI> AWS_ENDPOINT_URL_S3 = declare(
                    "AWS_ENDPOINT_URL_S3", ValueTypes.URL, Part.SNAPSHOT)
            .meaning("another endpoint of S3")
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    public static final Variable<Path> TMPDIR = declare("TMPDIR", ValueType.PATH, Part.SNAPSHOT)
            .byDefault("/tmp")
            .meaning("directory for the temporary files of snapshots and restores")
            .addTo(ALL);

    // ---- Lifecycle hooks

    public static final Variable<String> CONSUL_LAUNCH_HOOK = declare(
                    "CONSUL_LAUNCH_HOOK", ValueTypes.HOOK_NAME, Part.HOOKS)
            .meaning("the launch [lifecycle hook](deploying.md#lifecycle-hooks), which a new server completes")
            .remedy(HOOK_REMEDY)
            .ifWrong("that hook isn't completed")
            .addTo(ALL);

    public static final Variable<String> CONSUL_TERMINATION_HOOK = declare(
                    "CONSUL_TERMINATION_HOOK", ValueTypes.HOOK_NAME, Part.HOOKS)
            .meaning("the termination lifecycle hook, which a server completes before its instance is terminated")
            .remedy(HOOK_REMEDY)
            .ifWrong("that hook isn't completed")
            .addTo(ALL);

    public static final Variable<String> CONSUL_AUTOSCALING_GROUP = declare(
                    "CONSUL_AUTOSCALING_GROUP", ValueTypes.TEXT, Part.HOOKS)
            .meaning(
                    "name of the servers' autoscaling group, which [holds only servers](recovery.md#the-first-bootstrap); "
                            + "if unset, taken from the instance's tag")
            .remedy("set it to the name of the servers' autoscaling group")
            .addTo(ALL);

    public static final Variable<URI> AWS_ENDPOINT_URL_AUTO_SCALING = declare(
                    "AWS_ENDPOINT_URL_AUTO_SCALING", ValueTypes.URL, Part.HOOKS)
            .meaning("another endpoint of the Auto Scaling API")
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    // ---- The agent's API

    public static final Variable<String> CONSUL_HTTP_ADDR = declare(
                    "CONSUL_HTTP_ADDR", ValueTypes.API_ADDRESS, Part.CONSUL_API)
            .meaning("the API's address. If unset, the launcher reads the agent's configuration. A user,"
                    + " password or query in the URL is ignored")
            .remedy("give host:port, http://host:port, https://host:port or unix:///path/of/socket")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_HTTP_SSL = declare(
                    "CONSUL_HTTP_SSL", ValueTypes.GO_BOOLEAN, Part.CONSUL_API)
            .byDefault("false")
            .meaning("`true`: HTTPS, whatever the address says")
            .addTo(ALL);

    public static final Variable<Boolean> CONSUL_HTTP_SSL_VERIFY = declare(
                    "CONSUL_HTTP_SSL_VERIFY", ValueTypes.GO_BOOLEAN, Part.CONSUL_API)
            .byDefault("true")
            .meaning("whether the agent's certificate is verified")
            .addTo(ALL);

    public static final Variable<String> CONSUL_HTTP_TOKEN = declare(
                    "CONSUL_HTTP_TOKEN", ValueTypes.ACL_TOKEN, Part.CONSUL_API)
            .secret()
            .withFileForm()
            .meaning("[the launcher's own token](secrets.md); the value overrides the file")
            .addTo(ALL);

    public static final Variable<Path> CONSUL_CACERT = declare("CONSUL_CACERT", ValueType.PATH, Part.CONSUL_API)
            .meaning("PEM file of the authorities to trust")
            .addTo(ALL);

    public static final Variable<Path> CONSUL_CAPATH = declare("CONSUL_CAPATH", ValueType.PATH, Part.CONSUL_API)
            .meaning("directory of PEM files of the authorities to trust")
            .addTo(ALL);

    public static final Variable<Path> CONSUL_CLIENT_CERT = declare(
                    "CONSUL_CLIENT_CERT", ValueType.PATH, Part.CONSUL_API)
            .meaning("PEM file of the launcher's certificate")
            .addTo(ALL);

    public static final Variable<Path> CONSUL_CLIENT_KEY = declare("CONSUL_CLIENT_KEY", ValueType.PATH, Part.CONSUL_API)
            .meaning("PEM file of the key of `CONSUL_CLIENT_CERT`")
            .addTo(ALL);

    public static final Variable<String> CONSUL_TLS_SERVER_NAME = declare(
                    "CONSUL_TLS_SERVER_NAME", ValueTypes.HOST_NAME, Part.CONSUL_API)
            .meaning("the name to expect in the agent's certificate")
            .remedy("give the name in the agent's certificate alone, such as server.dc1.consul")
            .addTo(ALL);

    // ---- The AWS APIs

    public static final Variable<URI> AWS_ENDPOINT_URL_EC2 = declare(
                    "AWS_ENDPOINT_URL_EC2", ValueTypes.URL, Part.EC2_API)
            .meaning("another endpoint of the EC2 API")
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    public static final Variable<URI> AWS_ENDPOINT_URL = declare("AWS_ENDPOINT_URL", ValueTypes.URL, Part.EC2_API)
            .meaning("endpoint of each API whose own variable is unset")
            .remedy(ENDPOINT_REMEDY)
            .addTo(ALL);

    public static final Variable<Boolean> AWS_IGNORE_CONFIGURED_ENDPOINT_URLS = declare(
                    "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", ValueTypes.AWS_BOOLEAN, Part.EC2_API)
            .byDefault("false")
            .meaning("`true`: ignore `AWS_ENDPOINT_URL` and its forms for single APIs")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_USE_FIPS_ENDPOINT = declare(
                    "AWS_USE_FIPS_ENDPOINT", ValueTypes.AWS_BOOLEAN, Part.EC2_API)
            .byDefault("false")
            .meaning("`true`: the region's FIPS endpoints")
            .addTo(ALL);

    public static final Variable<Boolean> AWS_USE_DUALSTACK_ENDPOINT = declare(
                    "AWS_USE_DUALSTACK_ENDPOINT", ValueTypes.AWS_BOOLEAN, Part.EC2_API)
            .meaning("whether to use the region's dual-stack endpoints. If it is unset, the launcher uses them on a"
                    + " machine [without IPv4](errors.md#without-ipv4)")
            .addTo(ALL);

    public static final Variable<String> AWS_CONFIG_FILE = declare("AWS_CONFIG_FILE", ValueTypes.TEXT, Part.EC2_API)
            .meaning("only Consul reads that file. If this is set, the launcher [doesn't choose Consul's"
                    + " EC2 endpoint](errors.md#without-ipv4)")
            .addTo(ALL);

    public static final Variable<Path> AWS_CA_BUNDLE = declare("AWS_CA_BUNDLE", ValueType.PATH, Part.EC2_API)
            .meaning("PEM file of authorities to trust for the AWS APIs, besides those of the JVM")
            .remedy(AUTHORITIES_REMEDY)
            .addTo(ALL);

    public static final Variable<Path> SSL_CERT_FILE = declare("SSL_CERT_FILE", ValueType.PATH, Part.EC2_API)
            .meaning("as `AWS_CA_BUNDLE`; if both are set, both files count")
            .remedy(AUTHORITIES_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_ACCESS_KEY_ID = declare("AWS_ACCESS_KEY_ID", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .meaning("an access key, used instead of the task role or the instance profile")
            .remedy(ACCESS_KEY_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_SECRET_ACCESS_KEY = declare(
                    "AWS_SECRET_ACCESS_KEY", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .meaning("the secret of `AWS_ACCESS_KEY_ID`")
            .remedy(ACCESS_KEY_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_SESSION_TOKEN = declare("AWS_SESSION_TOKEN", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .meaning("the token of a temporary access key")
            .remedy(ACCESS_KEY_REMEDY)
            .addTo(ALL);

    public static final Variable<String> AWS_CONTAINER_CREDENTIALS_RELATIVE_URI = declare(
                    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .meaning("path of the task role's credentials. ECS sets it; pass it on")
            .remedy("pass it on unchanged")
            .addTo(ALL);

    public static final Variable<String> AWS_CONTAINER_CREDENTIALS_FULL_URI = declare(
                    "AWS_CONTAINER_CREDENTIALS_FULL_URI", ValueTypes.TEXT, Part.EC2_API)
            .secret()
            .meaning("full URL of the task role's credentials")
            .remedy("pass it on unchanged")
            .addTo(ALL);

    // ---- Proxies

    public static final Variable<Proxies.Server> HTTP_PROXY = declare("HTTP_PROXY", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .meaning("proxy for `http://` endpoints")
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<Proxies.Server> HTTP_PROXY_LOWER_CASE = declare(
                    "http_proxy", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .meaning("used if `HTTP_PROXY` is unset")
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<Proxies.Server> HTTPS_PROXY = declare("HTTPS_PROXY", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .meaning("proxy for `https://` endpoints")
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<Proxies.Server> HTTPS_PROXY_LOWER_CASE = declare(
                    "https_proxy", ValueTypes.PROXY_URL, Part.PROXY)
            .secret()
            .meaning("used if `HTTPS_PROXY` is unset")
            .remedy(PROXY_REMEDY)
            .addTo(ALL);

    public static final Variable<List<String>> NO_PROXY = declare("NO_PROXY", ValueTypes.HOST_LIST, Part.PROXY)
            .meaning("hosts, domains and networks such as `10.0.0.0/8` that are reached without a proxy; `*` for all")
            .addTo(ALL);

    public static final Variable<List<String>> NO_PROXY_LOWER_CASE = declare(
                    "no_proxy", ValueTypes.HOST_LIST, Part.PROXY)
            .meaning("used if `NO_PROXY` is unset")
            .addTo(ALL);

    // ---- The launcher's own, which are not for users

    public static final Variable<Path> CONSUL_LAUNCHER_HOME = declare(
                    "CONSUL_LAUNCHER_HOME", ValueType.PATH, Part.STARTER)
            .meaning("the directory in which the launcher is installed")
            .addTo(ALL);

    public static final Variable<String> CONSUL_LAUNCHER_DECISION = declare(
                    "CONSUL_LAUNCHER_DECISION", ValueTypes.TEXT, Part.STARTER)
            .meaning("the descriptor on which the starter expects the command to exec")
            .remedy("unset it")
            .addTo(ALL);

    public static final Variable<String> CONSUL_LAUNCHER_INIT = declare(
                    "CONSUL_LAUNCHER_INIT", ValueTypes.TEXT, Part.STARTER)
            .meaning("tells the launcher about the init process that the starter used")
            .remedy("unset it")
            .addTo(ALL);

    public static final Variable<String> CONSUL_LAUNCHER_DROPPED = declare(
                    "CONSUL_LAUNCHER_DROPPED", ValueTypes.TEXT, Part.STARTER)
            .secret()
            .meaning("the names in the environment that the starter's shell doesn't pass on, each followed by `=`")
            .remedy("unset it")
            .addTo(ALL);

    public static final Variable<Integer> CONSUL_LAUNCHER_HTTPS_PORT = declare(
                    "CONSUL_LAUNCHER_HTTPS_PORT", ValueTypes.wholeNumber(0, 65_535), Part.STARTER)
            .meaning(
                    "the server's `ports.https` if it isn't 8501, for the requests to other servers; 0 if it is closed")
            .remedy("unset it")
            .addTo(ALL);

    public static final Variable<String> CONSUL_LAUNCHER_OTHER_TAG = declare(
                    "CONSUL_LAUNCHER_OTHER_TAG", ValueTypes.TEXT, Part.STARTER)
            .meaning("the tag in `-retry-join` if it isn't that of `TAG_KEY` and `TAG_VALUE`")
            .addTo(ALL);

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

package consul.launcher.common.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.text.InstanceId;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Sourced;
import consul.launcher.common.variable.Variable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What each variable may say, and what is said of one that is wrong. In the tables `;` separates variables, `,` the
/// spellings of a value, and `~` is a line break.
final class SettingsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CONSUL_SERVER        | true,TRUE,True,tRuE,1,~true~ | agent.server         | true
            CONSUL_SERVER        | false,FALSE,0,false~ | agent.server         | false
            CONSUL_UI            | TRUE,1               | agent.ui             | true
            BOOTSTRAP_EXPECT     | 3,03,3~              | agent.bootstrapExpect | 3
            CONSUL_LEAVE         | never,NEVER,Never~   | agent.leave          | NEVER
            AWS_REGION           | eu-west-1            | agent.region         | eu-west-1 of AWS_REGION
            AWS_DEFAULT_REGION   | us-gov-west-1        | metadata.region      | us-gov-west-1 of AWS_DEFAULT_REGION
            ECS_CONTAINER_METADATA_URI_V4 | http://169.254.170.2/v4/x | agent.ecsTask        | true
            CONSUL_LAUNCHER_MODE | exec,Exec,~EXEC~     | container.mode       | EXEC
            CONSUL_LAUNCHER_MODE | supervise,Supervise  | container.mode       | SUPERVISE
            CONSUL_STOP_TIMEOUT  | 10,10s,10S~          | container.stopTimeout | PT10S
            CONSUL_STOP_TIMEOUT  | 1500ms               | container.stopTimeout | PT1.5S
            CONSUL_DATA_DIR      | /data,/data~,/data  | container.dataDirectory | /data of CONSUL_DATA_DIR
            CONSUL_METADATA      | auto,~Auto~          | metadata.mode        | AUTO
            CONSUL_METADATA      | ec2,EC2              | metadata.mode        | EC2
            CONSUL_METADATA      | ecs                  | metadata.mode        | ECS
            CONSUL_METADATA      | none,None            | metadata.mode        | NONE
            AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE | IPv4,IPV4 | metadata.ec2Endpoint | http://169.254.169.254 of AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE
            AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE | IPv6,ipv6 | metadata.ec2Endpoint | http://[fd00:ec2::254] of AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE
            AWS_EC2_METADATA_SERVICE_ENDPOINT | http://[::1]:8080,http://[::1]:8080/,http://[::1]:8080// | metadata.ec2Endpoint | http://[::1]:8080 of AWS_EC2_METADATA_SERVICE_ENDPOINT
            ECS_CONTAINER_METADATA_URI_V4 | HTTP://imds.example/base/ | metadata.ecsEndpoint | HTTP://imds.example/base
            ECS_CONTAINER_METADATA_URI_V4 | https://ec2-metadata | metadata.ecsEndpoint | https://ec2-metadata
            AWS_EC2_METADATA_DISABLED | true,TRUE,True       | metadata.ec2Disabled | true
            AWS_EC2_METADATA_V1_DISABLED | false,FALSE          | metadata.v1Disabled  | false
            AWS_METADATA_SERVICE_TIMEOUT | 0.5,.5               | metadata.attemptTimeout | PT0.5S
            AWS_METADATA_SERVICE_TIMEOUT | 60,60.               | metadata.attemptTimeout | PT1M
            AWS_METADATA_SERVICE_TIMEOUT | 0.0001               | metadata.attemptTimeout | PT0.001S
            AWS_METADATA_SERVICE_NUM_ATTEMPTS | 1000                 | metadata.attempts    | 1000
            AWS_ENDPOINT_URL     | http://[::1]:1       | ec2Api.endpoint      | http://[::1]:1 of AWS_ENDPOINT_URL
            AWS_USE_FIPS_ENDPOINT | true,TRUE            | ec2Api.fips          | true
            AWS_USE_DUALSTACK_ENDPOINT | true                 | ec2Api.dualStack     | true
            CONSUL_HTTP_SSL      | true,1,T             | consulApi.requiresTls | true
            CONSUL_HTTP_SSL_VERIFY | False,0,f            | consulApi.tls.verifies | false
            CONSUL_HTTP_ADDR     | 10.0.0.1:85~         | consulApi.address    | http://10.0.0.1:85
            CONSUL_HTTP_TOKEN    | a,a~                 | consulApi.token      | a
            CONSUL_QUORUM_RECOVERY | auto,~Auto~          | recovery.mode        | AUTO
            CONSUL_QUORUM_RECOVERY_CONFIRM | 48h                  | recovery.confirmation | PT48H
            CONSUL_QUORUM_RECOVERY_CONFIRM | 15000MS,15s          | recovery.confirmation | PT15S
            CONSUL_QUORUM_RECOVERY_MAX_LOSS | 0                    | recovery.maxLoss     | PT0S
            CONSUL_LAUNCH_HOOK   | a/B_c-1,a/B_c-1~     | hooks.launch         | a/B_c-1
            CONSUL_TERMINATION_HOOK | out                  | hooks.termination    | out
            CONSUL_AUTOSCALING_GROUP | my servers,my servers~ | hooks.group          | my servers
            CONSUL_QUORUM_RECOVERY_MAX_LOSS | any,Any~             | recovery.maxLoss     | PT2562047788015215H30M7S
            CONSUL_SNAPSHOT_URL | s3://b-1/p,s3://b-1//p/,~s3://b-1/p?sse=aws:kms:key/k-1 | snapshot.location | s3://b-1/p/
            CONSUL_SNAPSHOT_URL  | file:///backup/a b   | snapshot.location    | file:///backup/a b
            CONSUL_SNAPSHOT_INTERVAL | 90,90S               | snapshot.interval    | PT1M30S
            CONSUL_SNAPSHOT_RETAIN | 0                    | snapshot.retain      | 0
            CONSUL_SNAPSHOT_RESTORE | auto,Auto            | snapshot.restore     | AUTO
            """)
    void readsEachSpelling(String name, String values, String part, String expected) throws Exception {
        for (String value : values.split(",")) {
            Settings settings = settings(name + "=" + value);

            assertEquals(expected, value(settings, part), value);
            assertEquals(List.of(), lines(settings), value);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent.leave             | AUTO
            container.mode          | SUPERVISE
            container.stopTimeout   | PT25S
            metadata.mode           | AUTO
            metadata.ec2Endpoint    | http://169.254.169.254 of EC2's own address
            metadata.attemptTimeout | PT1S
            metadata.attempts       | 3
            metadata.ecsEndpoint    | none
            ec2Api.endpoint         | none
            consulApi.address       | none
            consulApi.tls.verifies  | true
            recovery.mode           | ADVISE
            recovery.confirmation   | PT1M
            recovery.maxLoss        | PT2M
            recovery.tag            | none
            snapshot.location       | none
            snapshot.interval       | PT1H
            snapshot.retain         | 30
            snapshot.restore        | AUTO
            """)
    void hasADefault(String part, String expected) throws Exception {
        assertEquals(expected, value(settings(""), part));
    }

    @Test
    void countsEmptyVariablesAsUnset() {
        Map<String, String> variables = new TreeMap<>();
        Variables.all().stream()
                .map(Variable::name)
                .filter(name ->
                        !name.equals("CONSUL_DISABLE_PERM_MGMT") && !name.equals("CONSUL_ALLOW_PRIVILEGED_PORTS"))
                .forEach(name -> variables.put(name, ""));
        Settings empty = Settings.read(new Environment(variables));
        Settings unset = settings("");

        assertEquals(
                List.of(unset.container(), unset.metadata(), unset.consulApi(), unset.recovery()),
                List.of(empty.container(), empty.metadata(), empty.consulApi(), empty.recovery()));
        assertEquals(List.of(), empty.agent().names());
        assertEquals(Optional.empty(), empty.agent().region());
        assertEquals(List.of(), lines(empty));
    }

    /// Each is replaced by its default, and told with the way out.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CONSUL_SERVER            | yes,no,on,2,-1,truefalse,t | set it to true or false
            CONSUL_UI                | n              | set it to true or false
            CONSUL_LEAVE             | x              | set it to auto, with-instance, always or never
            CONSUL_LAUNCHER_MODE     | Fork           | set it to supervise (the default) or exec
            CONSUL_STOP_TIMEOUT      | 0,25h,ten,1 x  | give seconds, such as 25s, fewer than the container has
            CONSUL_METADATA          | on           | set it to auto (the default), ec2, ecs or none
            AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE | v6             | set it to IPv4 (the default) or IPv6
            AWS_EC2_METADATA_DISABLED | 1,yes          | set it to true or false
            AWS_EC2_METADATA_V1_DISABLED | on             | set it to true or false
            AWS_METADATA_SERVICE_TIMEOUT | 0,0.0,-1,61,1s,1e1,NaN,1.2.3,.,٣ | set it to seconds, above 0 and at most 60, such as 1 or 0.5
            AWS_METADATA_SERVICE_NUM_ATTEMPTS | 0,-1,1001,99999999999,1.5,three | set it to a whole number from 1 to 1000
            AWS_USE_FIPS_ENDPOINT    | 1              | set it to true or false
            AWS_USE_DUALSTACK_ENDPOINT | 1              | set it to true or false
            AWS_ENDPOINT_URL_EC2 | ec2.example,ftp://ec2.example,http://,http:/x,http://a b | set it to a URL such as https://ec2.eu-central-1.amazonaws.com, or unset it
            CONSUL_HTTP_SSL          | yes,tRUE       | set it to true or false
            CONSUL_HTTP_SSL_VERIFY   | no,fALSE       | set it to true or false
            CONSUL_TLS_SERVER_NAME   | a.example/v1,https://a.example | give the name in the agent's certificate alone, such as server.dc1.consul
            CONSUL_HTTP_ADDR | 10.0.0.1:0,10.0.0.1:65536,10.0.0.1:http,ftp://10.0.0.1:21,[fd00::1:8500,unix://,http://h/a b | give host:port, http://host:port, https://host:port or unix:///path/of/socket
            CONSUL_LAUNCH_HOOK | a b,ü | set it to the name of a lifecycle hook of the autoscaling group, which has letters, digits, -, _ and / only
            CONSUL_TERMINATION_HOOK | arn:aws:x | set it to the name of a lifecycle hook of the autoscaling group, which has letters, digits, -, _ and / only
            AWS_ENDPOINT_URL_AUTO_SCALING | x | set it to a URL such as https://ec2.eu-central-1.amazonaws.com, or unset it
            CONSUL_QUORUM_RECOVERY   | yes            | set it to advise (the default), auto or off
            CONSUL_SNAPSHOT_URL | s3://,s3://b,http://b-1/p,file://backup,/backup | set it to s3://bucket/prefix, with ?sse=aws:kms behind it if uploads must say so, or to file:///path
            CONSUL_SNAPSHOT_INTERVAL | 0,999ms,x      | set it to a time of at least 1s, for example 30m or 1h
            CONSUL_SNAPSHOT_RETAIN   | -1,x,1.5       | set it to how many snapshots are kept, or to 0 for all
            CONSUL_SNAPSHOT_RESTORE  | yes            | set it to auto (the default), advise or off
            CONSUL_QUORUM_RECOVERY_CONFIRM | 9s,9999ms | set it to a time of at least 10s, for example 60s or 2m
            CONSUL_QUORUM_RECOVERY_MAX_LOSS | -1s,s,10 x,10y | set it to a time such as 30s or 5m, or to any
            """)
    void saysWhatToDoAboutAWrongValue(String name, String values, String remedy) {
        Settings unset = settings("");
        for (String value : values.split(",")) {
            Settings settings = settings(name + "=" + value);

            assertEquals(List.of(name + " is '" + value.replace('~', '\n') + "': " + remedy), lines(settings), value);
            assertEquals(unset.recovery(), settings.recovery());
            assertEquals(unset.snapshot().location(), settings.snapshot().location());
            assertEquals(name.endsWith("_RESTORE"), settings.snapshot().restore() == RecoveryMode.ADVISE);
            assertEquals(unset.ec2Api(), settings.ec2Api());
            assertEquals(unset.consulApi(), settings.consulApi());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BOOTSTRAP_EXPECT=three | BOOTSTRAP_EXPECT is 'three', which is no number of servers: set it to how many servers the cluster has, 3 or 5
            BOOTSTRAP_EXPECT=0 | BOOTSTRAP_EXPECT is '0', which is no number of servers: set it to how many servers the cluster has, 3 or 5
            BOOTSTRAP_EXPECT=3.0 | BOOTSTRAP_EXPECT is '3.0', which is no number of servers: set it to how many servers the cluster has, 3 or 5
            BOOTSTRAP_EXPECT=99999999999 | BOOTSTRAP_EXPECT is '99999999999', which is no number of servers: set it to how many servers the cluster has, 3 or 5
            TAG_KEY=role | TAG_KEY is set without TAG_VALUE: set both to the tag that the cluster's instances share, or none
            TAG_VALUE=consul;TAG_KEY= | TAG_VALUE is set without TAG_KEY: set both to the tag that the cluster's instances share, or none
            TAG_KEY=role;TAG_VALUE=con~sul | TAG_VALUE has a control character at position 4, which no EC2 tag can have: remove it
            CONSUL_RETRY_JOIN=list(a) | CONSUL_RETRY_JOIN has ; or ( in word 1: give bare addresses, separated by spaces or commas
            CONSUL_RETRY_JOIN=http://u:PW@a:8500 b | CONSUL_RETRY_JOIN has a URL or a login in word 1, but agents join by gossip: give host or host:8301
            CONSUL_RETRY_JOIN=a '' | CONSUL_RETRY_JOIN has an empty entry in word 2: remove the quotes with nothing in them
            CONSUL_RETRY_JOIN=a 'b | CONSUL_RETRY_JOIN can't be split into words: the quote ' is not closed: give addresses, or provider=… strings in quotes, separated by spaces
            CONSUL_RETRY_JOIN=-join-wan=a | CONSUL_RETRY_JOIN has a flag other than -retry-join in word 1: give addresses without flags, and other flags as arguments
            CONSUL_RETRY_JOIN=a -retry-join | CONSUL_RETRY_JOIN has a flag with nothing to join behind it in word 2: give addresses without flags, and other flags as arguments
            CONSUL_RETRY_JOIN=provider=aws secret_access_key=PW | CONSUL_RETRY_JOIN has KEY=VALUE as an entry of its own in word 2: put the whole provider string in quotes: "provider=aws tag_key=… tag_value=…"
            TAG_KEY=a;TAG_VALUE=b;AWS_REGION=eu-west-1a | AWS_REGION is 'eu-west-1a': set it to a region such as eu-west-1; one that isn't AWS's own needs AWS_ENDPOINT_URL_EC2
            TAG_KEY=a;TAG_VALUE=b;AWS_DEFAULT_REGION=Ireland | AWS_DEFAULT_REGION is 'Ireland': set it to a region such as eu-west-1; one that isn't AWS's own needs AWS_ENDPOINT_URL_EC2
            AWS_EC2_METADATA_SERVICE_ENDPOINT=http://u:PW@h | AWS_EC2_METADATA_SERVICE_ENDPOINT is 'http://***@h': set it to a URL such as http://169.254.169.254, or unset it
            AWS_ENDPOINT_URL_EC2=https://u:PW@h;AWS_ENDPOINT_URL=http://h | AWS_ENDPOINT_URL_EC2 is 'https://***@h': set it to a URL such as https://ec2.eu-central-1.amazonaws.com, or unset it
            CONSUL_HTTP_ADDR=ftp://u:PW@h:1 | CONSUL_HTTP_ADDR is 'ftp://***@h:1': give host:port, http://host:port, https://host:port or unix:///path/of/socket
            CONSUL_HTTP_ADDR=u:PW@h:0 | CONSUL_HTTP_ADDR is '***@h:0': give host:port, http://host:port, https://host:port or unix:///path/of/socket
            CONSUL_HTTP_ADDR=http://h:0/p?token=PW | CONSUL_HTTP_ADDR is 'http://h:0/p?***': give host:port, http://host:port, https://host:port or unix:///path/of/socket
            CONSUL_HTTP_TOKEN=a~b | CONSUL_HTTP_TOKEN has a character at position 2 that is not printable ASCII: give the secret alone, in one line
            CONSUL_HTTP_TOKEN=tökén | CONSUL_HTTP_TOKEN has a character at position 2 that is not printable ASCII: give the secret alone, in one line
            """)
    void explainsWhatIsWrong(String variables, String line) {
        assertEquals(List.of(line), lines(settings(variables)));
    }

    @ParameterizedTest
    @CsvSource({"a:8500 [fd00::1]:8300, a:8500 [fd00::1]:8300", "a:8301 a:9301 a:18500 fd00::8500 provider=x:8500, ''"})
    void warnsOfAPortToJoinThatIsNotOfGossip(String entries, String warnedOf) {
        AgentSettings agent = settings("CONSUL_RETRY_JOIN=" + entries).agent();

        assertEquals(List.of(entries.split(" ")), agent.retryJoin());
        assertEquals(
                Stream.of(warnedOf.split(" "))
                        .filter(entry -> !entry.isEmpty())
                        .map(entry -> "CONSUL_RETRY_JOIN has '" + entry
                                + "', but agents join by gossip, at port 8301 unless it was changed")
                        .toList(),
                agent.warnings());
    }

    /// A variable that has no effect stops nothing.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "AWS_REGION=Ireland",
                "HTTPS_PROXY=h;https_proxy=ftp://x",
                "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=x",
                "AWS_ENDPOINT_URL_EC2=http://h;AWS_ENDPOINT_URL=x",
                "CONSUL_SNAPSHOT_URL=file:///b;AWS_ENDPOINT_URL_S3=x",
                "TAG_KEY=a;TAG_VALUE=b;AWS_REGION=eu-west-1;AWS_DEFAULT_REGION=Ireland",
                "CONSUL_LAUNCHER_MODE=exec;CONSUL_STOP_TIMEOUT=x",
                "CONSUL_METADATA=none;AWS_EC2_METADATA_SERVICE_ENDPOINT=x",
                "CONSUL_METADATA=none;AWS_METADATA_SERVICE_TIMEOUT=x",
                "CONSUL_METADATA=none;ECS_CONTAINER_METADATA_URI_V4=x",
                "CONSUL_METADATA=ecs;AWS_EC2_METADATA_SERVICE_ENDPOINT=x",
                "CONSUL_METADATA=ecs;AWS_EC2_METADATA_DISABLED=x",
                "CONSUL_METADATA=ec2;ECS_CONTAINER_METADATA_URI_V4=x",
                "AWS_EC2_METADATA_SERVICE_ENDPOINT=http://h;AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=x",
                "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=True;AWS_ENDPOINT_URL=x"
            })
    void findsNoProblemWithAVariableThatLoses(String variables) {
        assertEquals(List.of(), lines(settings(variables)));
    }

    @Test
    void collectsEveryProblemWithItsPart() {
        Settings settings = settings(
                "CONSUL_SERVER=y;CONSUL_UI=n;BOOTSTRAP_EXPECT=x;TAG_KEY=k;CONSUL_RETRY_JOIN=a=b c=d;"
                        + "CONSUL_METADATA=x;AWS_METADATA_SERVICE_TIMEOUT=x;CONSUL_QUORUM_RECOVERY=x;HTTP_PROXY=ftp://x");

        assertEquals(5, settings.agent().problems().size(), settings::toString);
        assertEquals(2, settings.problems(Part.METADATA).size());
        assertEquals(1, settings.problems(Part.RECOVERY).size());
        assertEquals(1, settings.problems(Part.PROXY).size());
        assertEquals(
                List.of("CONSUL_SERVER", "CONSUL_UI", "BOOTSTRAP_EXPECT", "TAG_KEY", "CONSUL_RETRY_JOIN"),
                settings.agent().names());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            10.0.0.1  consul.example:8301~[fd00::1]:8301 | [10.0.0.1, consul.example:8301, [fd00::1]:8301]
            'provider=aws tag_key=a' {{ GetPrivateIP }}  | [provider=aws tag_key=a, {{ GetPrivateIP }}]
            "provider=aws tag_key=\\"a b\\""             | [provider=aws tag_key="a b"]
            -retry-join=a -retry-join=b:8301             | [a, b:8301]
            --retry-join=a --retry-join b:8301           | [a, b:8301]
            -join a -join=b:8301                         | [a, b:8301]
            '-retry-join=a' b:8301                       | [a, b:8301]
            -retry-join='provider=aws tag_key=a'         | [provider=aws tag_key=a]
            "provider=aws tag_key="a" tag_value=b" c     | [provider=aws tag_key=a tag_value=b, c]
            'provider=aws secret_access_key=a=' c:"8301" | [provider=aws secret_access_key=a=, c:8301]
            'provider=aws session_token=' 10.0.0.1       | [provider=aws session_token=, 10.0.0.1]
            ['provider=os url=http://h user=a@b', c]     | [provider=os url=http://h user=a@b, c]
            """)
    void splitsWhatToJoin(String text, String expected) {
        Settings settings = settings("CONSUL_RETRY_JOIN=" + text);

        assertEquals(expected, settings.agent().retryJoin().toString());
        assertEquals(List.of(), lines(settings));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "provider=os auth_url=https://k:5000/v3,user_name=bob,password=SECRET",
                "provider=os auth_url=https://k:5000/v3,user_name=bob@x,password=SECRET",
                "'provider=os auth_url=https://k/v3 user_name=bob@x password='first,SECRET' region=a'",
                "'provider=aws tag_key=a',http://u:SECRET,more@c:8500",
                "-retry-join=http://u:SECRET,more@c:8500,'provider=aws tag_key=a'",
                "'provider=os auth_url=https://k/v3 user_name=bob@x password=',SECRET''",
                "'provider=os auth_url=https://k/v3 user_name=bob@x password='first,SECRET' region=a',",
                "http://u:{{x}}SECRET,more@c:8500",
                "'provider=os auth_url='http://u:first,SECRET@c",
                "'provider=os user_name=bob password='first SECRET' region=a'",
                "'provider=os user_name=bob password='first,SECRET''",
                "'provider=os user_name=bob password='first SECRET more''",
                "'provider=os user_name=bob password='first -SECRET''",
                "'provider=os user_name=bob password='first SECRET(more''",
                "'provider=os auth_url='http://u:first SECRET@c''",
                "\"provider=os region=a password=\"first SECRET",
                "\"provider=os password=\"first \"SECRET more\"",
                "'provider=os user_name=bob password=\"' SECRET'\"'",
                "provider=os password=first SECRET=more",
                "u:SECRET@c"
            })
    void refusesWhatToJoinWithoutShowingAPartOfAPassword(String text) {
        Settings settings = settings("CONSUL_RETRY_JOIN=" + text);

        assertFalse(lines(settings).toString().contains("SECRET"), lines(settings)::toString);
        assertFalse(settings.agent().retryJoin().toString().contains("SECRET"), "it would be logged as an address");
        assertEquals(1, lines(settings).size());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'provider=aws endpoint=https://ec2.example','provider=aws tag_value=ops@example'",
                "-retry-join='provider=os auth_url=https://k/v3 user_name=bob@x',10.0.0.1",
                "\"provider=os auth_url=https://k/v3 user_name=bob@x password=\\\"a,b\\\"\",10.0.0.1",
                "10.0.0.1,'auth_url=https://k/v3 user_name=bob@x provider=os'"
            })
    void separatesAQuotedProviderStringWithALoginAtAComma(String text) {
        assertEquals(
                2, settings("CONSUL_RETRY_JOIN=" + text).agent().retryJoin().size());
    }

    @Test
    void refusesAUrlToJoinBehindAProviderStringAndAComma() {
        Settings settings = settings("CONSUL_RETRY_JOIN='provider=aws tag_key=a',http://c:8500");

        assertTrue(lines(settings).toString().contains("has a URL or a login in word 2"), lines(settings)::toString);
    }

    /// Docker's --env-file keeps quotes.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "consul" | consul
            'consul' | consul
            "a       | "a
            say "a"  | say "a"
            'a"      | 'a"
            """)
    void takesQuotesAroundAValueOff(String text, String expected) {
        Settings settings = settings("TAG_VALUE=main;CONSUL_DATA_DIR=" + text + ";TAG_KEY=" + text);

        assertEquals(
                Optional.of(new AgentSettings.Tag(expected, "main")),
                settings.agent().tag());
        assertEquals(Path.of(expected), settings.container().dataDirectory().value());
    }

    /// Stand-ins for AWS name their regions as they like.
    @ParameterizedTest
    @CsvSource({"Ireland, 0", "RegionOne, 0", "dc_1, 0", "EU-WEST-1, 0", "eu west, 1", "http://x, 1"})
    void takesAnyRegionWhereTheEc2ApiHasAnEndpointOfItsOwn(String region, int problems) {
        for (String endpoint : List.of("AWS_ENDPOINT_URL_EC2", "AWS_ENDPOINT_URL")) {
            assertEquals(
                    problems,
                    lines(settings("TAG_KEY=a;TAG_VALUE=b;AWS_REGION=" + region + ";" + endpoint + "=http://ec2.local"))
                            .size());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "169.254.169.254", "ftp://127.0.0.1", "http:", "http://", "http:///latest",
                "http://under_score", "http://host:", "http://host:0", "http://host:70000", "http://host?a=b",
                "http://host#a", "http://[::1", "http://[fe80::1%25eth0]", "http://ho st", "/latest"
            })
    void refusesWhatIsNoBaseOfAMetadataUrl(String value) {
        Settings settings =
                settings("AWS_EC2_METADATA_SERVICE_ENDPOINT=" + value + ";ECS_CONTAINER_METADATA_URI_V4=" + value);

        assertEquals(2, lines(settings).size(), settings::toString);
        assertEquals(settings("").metadata(), settings.metadata());
    }

    @ParameterizedTest
    @CsvSource({
        // Two requests of 3 attempts with 1 s need less than the 10 s that are always there.
        "1, 3, PT10S",
        "5, 3, PT30S",
        "1, 20, PT40S",
        "60, 1000, PT2M",
        "0.1, 1, PT10S"
    })
    void allowsAllRequestsTogetherWhatTheVariablesAskForWithinBounds(String timeout, String attempts, String expected) {
        Settings settings =
                settings("AWS_METADATA_SERVICE_TIMEOUT=" + timeout + ";AWS_METADATA_SERVICE_NUM_ATTEMPTS=" + attempts);

        assertEquals(expected, settings.metadata().deadline().toString());
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:8500, false, http://10.0.0.1:8500",
        "10.0.0.1:8501, true, https://10.0.0.1:8501",
        // TLS that was asked for is never given up, as in Consul's own client
        "http://10.0.0.1:8501, true, https://10.0.0.1:8501",
        "http://10.0.0.1, true, https://10.0.0.1:443",
        "https://consul.internal:8501, false, https://consul.internal:8501",
        "https://consul.internal, false, https://consul.internal:443",
        // A reverse proxy's path, as Consul's own client takes it
        "http://consul.internal/path, false, http://consul.internal:80/path",
        "https://consul.internal/one/two/, false, https://consul.internal:443/one/two",
        "http://consul.internal:8500/, false, http://consul.internal:8500",
        "consul.internal:8500/path, false, http://consul.internal:8500/path",
        "[fd00::1]:8500, false, http://[fd00::1]:8500",
        "fd00::1, false, http://[fd00::1]:80",
        ":8500, false, http://127.0.0.1:8500",
        "unix:///run/consul.sock, true, unix:///run/consul.sock",
    })
    void readsTheAddressOfConsulsApiAsConsulDoes(String text, boolean https, String expected) {
        assertEquals(Optional.of(expected), ApiAddressParser.parse(text, https).map(Object::toString));
    }

    @Test
    void takesTheTokenBeforeItsFile(@TempDir Path directory) throws IOException {
        String file = "CONSUL_HTTP_TOKEN_FILE=" + Files.writeString(directory.resolve("token"), "from-file\n");

        assertEquals(Optional.of("from-file"), token(file, List.of()));
        assertEquals(Optional.of("from-variable"), token("CONSUL_HTTP_TOKEN=from-variable;" + file, List.of()));
    }

    @Test
    void saysWhatIsWrongWithATokensFileWithoutItsContent(@TempDir Path directory) throws IOException {
        Path empty = Files.writeString(directory.resolve("empty"), " \n");
        Path huge = Files.writeString(directory.resolve("huge"), "secret".repeat(20_000));

        token("CONSUL_HTTP_TOKEN_FILE=" + directory + "/none", List.of("can't read " + directory + "/none"));
        token("CONSUL_HTTP_TOKEN_FILE=secretsecret", List.of("can't read a relative path"));
        token("CONSUL_HTTP_TOKEN_FILE=" + empty, List.of("is empty"));
        token("CONSUL_HTTP_TOKEN_FILE=" + huge, List.of("longer than any secret"));
    }

    private static Optional<String> token(String variables, List<String> said) {
        List<Problem> problems = new ArrayList<>();
        Optional<String> token =
                settings(variables).consulApi().withTokenOfFile(problems::add).token();
        assertEquals(said.size(), problems.size(), problems::toString);
        for (int i = 0; i < said.size(); i++) {
            String line = problems.get(i).line();
            assertTrue(line.contains(said.get(i)) && !line.contains("secretsecret"), line);
        }
        return token;
    }

    @ParameterizedTest
    @CsvSource({"i-0123456789abcdef0, true", "i-0123abcd, true", "'', false", "i-, false", "i-0123abc, false"})
    void knowsAnInstanceId(String text, boolean expected) {
        assertEquals(expected, InstanceId.isOne(text));
        assertFalse(InstanceId.isOne(text + "g"));
        assertFalse(InstanceId.isOne(text + "A"));
        assertFalse(InstanceId.isOne("x" + text));
    }

    private static Settings settings(String variables) {
        Map<String, String> all = new TreeMap<>();
        for (String variable : variables.split(";")) {
            int equals = variable.indexOf('=');
            if (equals > 0) {
                all.put(
                        variable.substring(0, equals),
                        variable.substring(equals + 1).replace('~', '\n'));
            }
        }
        return Settings.read(new Environment(all));
    }

    private static List<String> lines(Settings settings) {
        return Stream.of(Part.values())
                .flatMap(part -> settings.problems(part).stream())
                .map(Problem::line)
                .toList();
    }

    /// @param path of record components
    private static String value(Settings settings, String path) throws ReflectiveOperationException {
        Object value = settings;
        for (String name : path.split("[.]")) {
            value = value.getClass().getMethod(name).invoke(value);
            value = value instanceof Optional<?> optional
                    ? optional.<Object>map(it -> it).orElse("none")
                    : value;
        }
        return value instanceof Sourced<?> sourced
                ? sourced.value() + " of " + sourced.origin().detail()
                : value.toString();
    }
}

package consul.launcher.cli;

import static consul.launcher.testkit.ClusterSecrets.MANAGEMENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.common.tls.Pem;
import consul.launcher.common.tls.PemBlock;
import consul.launcher.common.tls.TlsException;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.SetupStep;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Generated;
import consul.launcher.testkit.ServerCertificate;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the variables for ACLs and TLS become, and which are refused.
final class SecureSettingsTest {

    private static final String AGENT = "CONSUL_ACL_AGENT_TOKEN";
    private static final String DEFAULT = "CONSUL_ACL_DEFAULT_TOKEN";

    @TempDir
    Path home;

    private final Map<String, String> variables =
            new HashMap<>(Map.of("CONSUL_SERVER", "true", "BOOTSTRAP_EXPECT", "1"));

    @BeforeEach
    void secure() {
        variables.putAll(ClusterSecrets.tokens());
        variables.putAll(ServerCertificate.valid().variables());
    }

    @AfterEach
    void removeSecrets() {
        generated().remove();
    }

    @ParameterizedTest
    @CsvSource({
        "1.8.7,  master,             agent_master,   /verify_incoming_rpc",
        "1.11.0, initial_management, agent_recovery, /verify_incoming_rpc",
        "1.12.0, initial_management, agent_recovery, /tls/internal_rpc/verify_incoming",
        "2.0.0,  initial_management, agent_recovery, /tls/internal_rpc/verify_incoming"
    })
    void writesTheKeysOfConsulsVersion(String version, String management, String recovery, String verify)
            throws IOException {
        JsonNode config = written(version);
        JsonNode tokens = config.at("/acl/tokens");
        assertEquals("deny", config.at("/acl/default_policy").asText());
        assertEquals(variables.get(MANAGEMENT), tokens.get(management).asText());
        assertNotEquals(tokens.get("agent").asText(), tokens.get(recovery).asText());
        assertFalse(tokens.has("default"));
        assertTrue(config.at(verify).booleanValue());
    }

    @Test
    void seedsNoTokenInASecondaryDatacenterAndSaysWhatHasNoEffectThere() throws IOException {
        variables.put("CONSUL_LOCAL_CONFIG", "{\"primary_datacenter\": \"main\"}");
        variables.put("CONSUL_ACL_DEFAULT_KV_READ", "config/");

        assertFalse(written("2.0.0").at("/acl/tokens").has("initial_management"));
        plan().starts()
                .says("CONSUL_ACL_DEFAULT_KV_READ has no effect", "servers of main")
                .says("can't replicate ACLs", "CONSUL_ACL_REPLICATION_TOKEN");

        variables.put("CONSUL_ACL_REPLICATION_TOKEN", "any");
        assertFalse(plan().messages().toString().contains("can't replicate"));
    }

    @Test
    void keepsThePlainApiOfAStrictServerOnLoopbackUnlessAnAddressIsNamed() throws IOException {
        variables.put("CONSUL_SERVER_ACCESS", "strict");
        assertEquals("127.0.0.1", written("2.0.0").at("/addresses/http").asText());

        variables.put("CONSUL_CLIENT", "-client=10.0.0.1");
        assertFalse(written("2.0.0").has("addresses"));
    }

    @ParameterizedTest
    @CsvSource({"strict, CONSUL_ACL_", "strict, CONSUL_TLS_", "strikt, NONE"})
    void refusesAServerThatWouldNotBeStrict(String access, String unset) {
        variables.put("CONSUL_SERVER_ACCESS", access);
        variables.keySet().removeIf(name -> name.startsWith(unset));

        plan().isRefused().says("CONSUL_SERVER_ACCESS");
    }

    @Test
    void givesAServerTheDefaultTokenOnRequest() throws IOException {
        variables.put("CONSUL_ACL_DEFAULT_ON_SERVERS", "true");

        assertTrue(written("2.0.0").at("/acl/tokens").has("default"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/config/", "config/*", "a/,'b\" { policy = \"write'"})
    void refusesAPrefixThatIsNoneOfKeys(String prefixes) {
        variables.put("CONSUL_ACL_DEFAULT_KV_READ", prefixes);

        plan().isRefused().says("CONSUL_ACL_DEFAULT_KV_READ", "no prefix of keys");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            my app/                   | my app/
            "my app/"                 | my app/
            [my app/, config/]        | my app/,config/
            config/my app/keys/       | config/my app/keys/
            my,app                    | my,app
            ["it's;a/"]               | it's;a/
            config , flags,           | config,flags
            ^config\nflags^           | config,flags
            'my app',"config" flags   | my app,config,flags
            ["my app", "config"]      | my app,config
            config # of all           | config
            """)
    void grantsThePrefixesThatWereTypedAndListsThem(String typed, String prefixes) {
        variables.put("CONSUL_ACL_DEFAULT_KV_READ", typed);

        PlannedAgent agent = plan().starts();

        assertEquals(List.of(prefixes.split(",")), agent.settings().security().readablePrefixes());
        List<String> notes = agent.result().orThrow().notes();
        String listed = "begin with '" + prefixes.replace(",", "', '") + "'";
        assertTrue(notes.stream().anyMatch(note -> note.endsWith(listed)), notes::toString);
    }

    @Test
    void warnsOfOnePrefixThatMayBeMeantAsTwo() {
        String typed = "config flags/";
        variables.put("CONSUL_ACL_DEFAULT_KV_READ", typed);

        plan().starts().says("'" + typed + "'", "one prefix");
    }

    @ParameterizedTest
    @ValueSource(strings = {"my app", "config/a b", "team #1/", "config/ flags/", "config/a config/b", "config/;app/"})
    void refusesPrefixesWhoseEndIsUnclear(String typed) {
        variables.put("CONSUL_ACL_DEFAULT_KV_READ", typed);

        plan().isRefused().says("CONSUL_ACL_DEFAULT_KV_READ", "JSON list");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            own.json | {"encrypt": ""}                      | encrypt
            own.json | {"acl": {"tokens": {"agent": ""}}}   | acl.tokens.agent
            own.json | {"ca_file": ""}                      | ca_file
            own.json | {"ca_path": "", "node_name": ""}     |
            a.json   | {"encrypt": ""}                      |
            """)
    void namesAnEmptyKeyOfALaterFileThatUndoesAVariable(String file, String text, @Nullable String key)
            throws IOException {
        variables.put("CONSUL_ENCRYPT", "AAAAAAAAAAAAAAAAAAAAAA==");
        Files.writeString(home.resolve(file), text);

        List<String> named = plan().starts().messages().stream()
                .filter(line -> line.contains(" is empty, which undoes"))
                .map(line -> line.split(" ")[0])
                .toList();

        assertEquals(Stream.ofNullable(key).toList(), named);
    }

    @Test
    void doesNotCallAGossipKeyOnThatAnEmptyKeyUndoes() {
        variables.put("CONSUL_ENCRYPT", "AAAAAAAAAAAAAAAAAAAAAA==");
        variables.put("CONSUL_LOCAL_CONFIG", "{\"encrypt\": \"\"}");

        plan().starts().says("gossip key not working", "encrypt in CONSUL_LOCAL_CONFIG");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"ports": {"https": -1}}                   | ports.https
            {"ports": {"grpc": 8501}}                  | ports.https
            """)
    void namesWhatKeepsStrictServersFromAskingEachOther(String configuration, String remedy) {
        variables.put("CONSUL_SERVER_ACCESS", "strict");
        variables.put("CONSUL_LOCAL_CONFIG", configuration);

        String faults = plan().starts().result().faults().toString();

        assertTrue(faults.contains("strict") && faults.contains(remedy), faults);
    }

    @Test
    void keepsTheServersSecretsFromAClient() throws IOException {
        variables.put("CONSUL_SERVER", "false");
        variables.put(DEFAULT, "0123456789abcdef0123456789abcdef");
        plan().says(MANAGEMENT, "only for servers").says("CONSUL_TLS_KEY", "only for servers");
        JsonNode config = written("2.0.0");
        assertEquals(
                "01234567-89ab-cdef-0123-456789abcdef",
                config.at("/acl/tokens/default").asText());
        assertTrue(config.at("/auto_encrypt/tls").booleanValue());
        assertFalse(config.toString().contains(variables.get(MANAGEMENT)));
        assertEquals(
                Set.of(generated().file("ca.pem"), generated().file("secrets.json")),
                Set.copyOf(Unchecked.list(generated().file(""))));
    }

    @Test
    void passesTokensUnchangedWithoutTheSecureVariables() throws IOException {
        variables.keySet().removeIf(name -> name.equals(MANAGEMENT) || name.startsWith("CONSUL_TLS"));
        variables.put(AGENT, "any text");
        String expected =
                "{\"acl\":{\"tokens\":{\"agent\":\"any text\",\"default\":\"" + variables.get(DEFAULT) + "\"}}}";
        assertEquals(expected, written("2.0.0").toString());
    }

    @Test
    void warnsThatNoTokenIsCreatedWithoutAManagementToken() {
        variables.remove(MANAGEMENT);
        variables.put("CONSUL_ACL_POLICY", "deny");
        plan().starts().says("creates no token", MANAGEMENT);
    }

    @Test
    void leavesOutWhatTheUserSetsUnderAnyName() throws IOException {
        Files.writeString(home.resolve("a.hcl"), "verify_incoming = false\nacl { default_policy = \"allow\" }");
        JsonNode config = written("2.0.0");
        assertFalse(config.at("/tls/internal_rpc").has("verify_incoming"));
        assertFalse(config.get("acl").has("default_policy"));
        assertTrue(config.at("/acl/enabled").booleanValue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\n", "\\r\\n", "\r\n", " ", "\n    "})
    void readsPemTextWhateverBecameOfItsLineBreaks(String lineBreak) {
        List<Object> clean = plan().ofFiles();
        variables.replaceAll((_, text) -> text.replace("\n", lineBreak));
        assertEquals(clean, plan().starts().ofFiles());
    }

    @ParameterizedTest
    @CsvSource({
        "escaped,                 has escapes other than",
        "escaped twice,           has escapes other than",
        "in a list,               has escapes other than",
        "Base64 behind a comment, has no line BEGIN",
        "escaped Base64,          'no PEM text, but its Base64'"
    })
    void namesHowAStoreHasWrappedPemText(String wrapping, String message) {
        variables.replaceAll((name, text) -> name.startsWith("CONSUL_TLS") ? wrapped(text, wrapping) : text);

        plan().isRefused().says("CONSUL_TLS_CA", message);
    }

    private static String wrapped(String text, String wrapping) {
        return switch (wrapping) {
            case "escaped" -> '"' + escaped(text) + '"';
            case "escaped twice" -> escaped(escaped(text));
            case "in a list" -> "[\"" + escaped(text) + "\"]";
            case "Base64 behind a comment" -> base64("# C:\\certificates\n" + text);
            default -> escaped(base64(text));
        };
    }

    /// As JSON's writers do for HTML, which is their default in Gson and .NET. Every such text has an `M`.
    private static String escaped(String text) {
        String escaped = text.replace("\\", "\\\\")
                .replace("\r", "\\r")
                .replace("\n", "\\n")
                .replace("/", "\\/");
        for (char special : "=+M".toCharArray()) {
            escaped = escaped.replace(String.valueOf(special), "\\u%04x".formatted((int) special));
        }
        return escaped;
    }

    private static String base64(String text) {
        return Base64.getMimeEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void readsABundleOfAuthoritiesAboveTheLimitOfOtherSecrets() throws IOException {
        String bundle = (variables.remove("CONSUL_TLS_CA") + "\n").repeat(1000);
        variables.put(
                "CONSUL_TLS_CA_FILE",
                Files.writeString(home.resolve("ca.pem"), bundle).toString());

        plan().starts();
    }

    @Test
    void namesATokenWithoutHyphensThatIsPassedAsItIs() throws IOException {
        String digits = "0123456789abcdef0123456789abcdef";
        variables.clear();
        variables.put(AGENT, digits);

        plan().starts().says(AGENT, "hyphens", "CONSUL_ACL_POLICY");
        assertEquals(digits, written("2.0.0").at("/acl/tokens/agent").asText());
    }

    @Test
    void refusesADamagedLaterCertificateOfTheChain() {
        variables.merge(
                "CONSUL_TLS_CERT", "\n-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----", String::concat);

        plan().isRefused().says("CONSUL_TLS_CERT", "damaged");
    }

    @Test
    void trustsNoAuthorityThatIsCommentedOut() throws IOException, TlsException {
        String current = Objects.requireNonNull(variables.get("CONSUL_TLS_CA"));
        String retired = ServerCertificate.valid().authority().certificatePem().replaceAll("(?m)^", "# ");
        variables.put("CONSUL_TLS_CA", retired + current);

        written("2.0.0");

        assertEquals(current, Files.readString(generated().file("ca.pem")).strip());
        assertEquals(1, Pem.certificates(retired + current, "a file").size());
    }

    @Test
    void namesACertificateFileInTheFormatDer() throws IOException {
        byte[] der = PemBlock.allOf(variables.getOrDefault("CONSUL_TLS_CA", ""))
                .getFirst()
                .bytes();
        Path file = Files.write(home.resolve("ca.cer"), der);

        TlsException refusal = assertThrows(TlsException.class, () -> Pem.certificates(file));

        assertTrue(String.valueOf(refusal.getMessage()).contains("DER"), refusal::getMessage);
    }

    @Test
    void namesDerInTheFileOfASecret() throws IOException {
        String pem = Objects.requireNonNull(variables.remove("CONSUL_TLS_CA"));
        byte[] der = PemBlock.allOf(pem).getFirst().bytes();
        variables.put(
                "CONSUL_TLS_CA_FILE", Files.write(home.resolve("ca.cer"), der).toString());

        plan().isRefused().says("CONSUL_TLS_CA_FILE", "DER");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void namesUtf16WithoutAByteOrderMark(String encoding) throws IOException {
        Path file =
                Files.writeString(home.resolve("ca.pem"), variables.remove("CONSUL_TLS_CA"), Charset.forName(encoding));
        variables.put("CONSUL_TLS_CA_FILE", file.toString());

        plan().isRefused().says("CONSUL_TLS_CA_FILE", "UTF-16 without a byte-order mark", "save it as UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_ACL_MANAGEMENT_TOKEN, hunter2, neither a UUID",
        "CONSUL_ACL_AGENT_TOKEN, 0123456789abcdef, neither a UUID",
        "CONSUL_ACL_DEFAULT_TOKEN, 00000000-0000-0000-0000-000000000002, reserved by Consul",
        "CONSUL_TLS_KEY, /run/secrets/key.pem, _FILE",
        "CONSUL_TLS_CA, -----BEGIN CERTIFICATE----- MIIB, cut off",
        "CONSUL_TLS_CERT, {\"cert\": 1}, JSON"
    })
    void refusesAMalformedSecretWithoutShowingIt(String variable, String value, String cause) {
        variables.put(variable, value);
        assertFalse(
                plan().isRefused().says(variable, cause).messages().toString().contains(value));
    }

    @ParameterizedTest
    @CsvSource({"CONSUL_ACL_POLICY, denied", "CONSUL_TLS_VERIFY, true", "CONSUL_TLS_KEY, ''", "CONSUL_TLS_CA, ''"})
    void neverStartsLessSecureThanWasMeant(String variable, String value) {
        variables.put(variable, value);
        plan().isRefused().says(variable);
    }

    @ParameterizedTest
    @CsvSource({AGENT + "," + MANAGEMENT, DEFAULT + "," + MANAGEMENT, DEFAULT + "," + AGENT})
    void refusesOneTokenInTwoVariables(String weaker, String stronger) {
        variables.put(weaker, Objects.requireNonNull(variables.get(stronger)).replace("-", ""));
        plan().isRefused().says(weaker, "is the same as " + stronger);
    }

    @ParameterizedTest
    @CsvSource({"CONSUL_TLS_KEY, key of another certificate", "CONSUL_TLS_CA, not signed"})
    void refusesAPartOfAnotherCertificate(String variable, String cause) {
        variables.put(variable, ServerCertificate.valid().variables().get(variable));
        plan().isRefused().says(variable, cause);
    }

    @Test
    void refusesTheCertificateOfAnotherDatacenter() {
        variables.put("CONSUL_LOCAL_CONFIG", "{\"datacenter\": \"West\"}");
        plan().isRefused().says("CONSUL_TLS_CERT", "server.dc1.consul", "server.west.consul");
        variables.putAll(
                ServerCertificate.of("*.west.consul", Duration.ofDays(99)).variables());
        plan().starts();
    }

    @Test
    void warnsThirtyDaysBeforeTheExpiryAndRefusesAfterIt() {
        assertFalse(expiringIn(31).starts().messages().toString().contains("expire"));
        expiringIn(29).starts().says("CONSUL_TLS_CERT expires at 1970-01-30");
        expiringIn(-1).isRefused().says("CONSUL_TLS_CERT expired");
    }

    @ParameterizedTest
    @CsvSource({"PT1H, P3D, false", "P2D, PT24H, false", "P3D, PT7H, true", "P65D, P25D, false", "P82D, P8D, true"})
    void warnsOfAShortLivedCertificateOnlyInTheLastTenthOfItsLife(Duration age, Duration left, boolean warns) {
        variables.putAll(ServerCertificate.of("server.dc1.consul", age, left).variables());

        assertEquals(warns, plan().starts().messages().toString().contains("expires at"));
    }

    private PlannedAgent expiringIn(int days) {
        variables.putAll(
                ServerCertificate.of("server.dc1.consul", Duration.ofDays(days)).variables());
        return plan();
    }

    private PlannedAgent plan() {
        return PlannedAgent.of(home, variables);
    }

    private JsonNode written(String version) throws IOException {
        LaunchPlan plan = (LaunchPlan)
                PlannedAgent.of(home, variables, "Consul v" + version).starts().result();
        for (SetupStep step : plan.invocation().steps()) {
            step.change().make(CommandRunner.real());
        }
        return new ObjectMapper().readTree(generated().file("secrets.json").toFile());
    }

    private Generated generated() {
        return new Generated(home.resolve("data"));
    }
}

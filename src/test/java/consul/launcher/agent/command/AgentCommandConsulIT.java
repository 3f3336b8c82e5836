package consul.launcher.agent.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is assembled is what a real Consul then does: it takes the command, and each setting ends where the
/// launcher says it comes from.
class AgentCommandConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();

    @TempDir
    Path directory;

    @Test
    void startsTheServerThatVariablesAndMetadataDescribe() throws IOException {
        String address = SUBNET.address(1);
        Draft draft = Draft.of("CONSUL_SERVER=true BOOTSTRAP_EXPECT=3 agent -advertise=" + address)
                .set("CONSUL_RETRY_JOIN", address + " " + SUBNET.address(99) + ":8301");

        JsonNode self = runs(draft, address);

        assertEquals("i-1", self.at("/Config/NodeName").asText());
        assertTrue(self.at("/Config/Server").asBoolean());
        assertEquals(3, self.at("/DebugConfig/BootstrapExpect").asInt());
        assertEquals("eu-west-1a", self.at("/Meta/availability-zone").asText());
        assertEquals(
                "[\"" + SUBNET.address(99) + ":8301\"]",
                self.at("/DebugConfig/RetryJoinLAN").toString());
    }

    /// With an IPv6 address in brackets.
    @Test
    void startsAServerThatOnlyJoins() throws IOException {
        String address = SUBNET.address(4);
        Draft draft = Draft.of("CONSUL_RETRY_JOIN=::1 agent -server -advertise=" + address);

        JsonNode self = runs(draft, address);

        assertTrue(self.at("/Config/Server").asBoolean());
        assertEquals(0, self.at("/DebugConfig/BootstrapExpect").asInt());
        assertEquals("[\"[::1]\"]", self.at("/DebugConfig/RetryJoinLAN").toString());
    }

    @Test
    void letsTheUsersConfigurationAndArgumentsWinAsAnnounced() throws IOException {
        String address = SUBNET.address(2);
        Files.createDirectory(directory.resolve("config"));
        Draft draft = Draft.of("CONSUL_SERVER=false CONSUL_RETRY_JOIN=" + SUBNET.address(250)
                        + " agent -bootstrap-expect=5 -node-meta=rack:argument")
                .file(
                        directory.resolve("config"),
                        "a.json",
                        "{\"SERVER\": true, \"node_name\": \"a\", \"node_meta\": {\"instance-id\": \"file\"}, \"retry_join\": [\""
                                + SUBNET.address(98) + "\"]}")
                .file(
                        directory.resolve("config"),
                        "b.hcl",
                        "node_name = \"b${x}\"\nadvertise_addr = \"" + address + "\" node_meta { rack = \"file\" }");

        JsonNode self = runs(draft, address);

        assertEquals("b${x}", self.at("/Config/NodeName").asText());
        assertTrue(self.at("/Config/Server").asBoolean());
        assertEquals(5, self.at("/DebugConfig/BootstrapExpect").asInt());
        assertEquals("argument", self.at("/Meta/rack").asText());
        assertEquals("file", self.at("/Meta/instance-id").asText());
        assertEquals("eu-west-1a", self.at("/Meta/availability-zone").asText());
        assertEquals(
                "[\"" + SUBNET.address(98) + "\"]",
                self.at("/DebugConfig/RetryJoinLAN").toString());
    }

    @Test
    void letsAFragmentWinOverAnArgument() throws IOException {
        String address = SUBNET.address(3);
        Draft draft = Draft.of("agent -node=argument -advertise=" + address)
                .arguments("-hcl", "node_name = \"fragment\" server = false");

        JsonNode self = runs(draft, address);

        assertEquals("fragment", self.at("/Config/NodeName").asText());
        assertEquals(AgentRole.CLIENT, draft.definition().role().orElseThrow());
    }

    /// Runs the command until its agent answers, and returns what it says of itself.
    private JsonNode runs(Draft draft, String address) throws IOException {
        draft.set("CONSUL_BIND", "-bind=" + address).set("CONSUL_CLIENT", "-client=" + address);
        assertEquals(List.of(), draft.problems());
        List<String> words = Draft.words(draft.flags());
        String data = "-data-dir=" + directory.resolve("data");
        String config = "-config-dir=" + Files.createDirectories(directory.resolve("config"));
        try (Running consul = RealConsul.find()
                .command("agent", data, config, words.subList(2, words.size()))
                .start()) {
            return Eventually.value(() -> "the agent to answer: " + consul, () -> self(address));
        }
    }

    private static Optional<JsonNode> self(String address) {
        try (InputStream self =
                URI.create("http://" + address + ":8500/v1/agent/self").toURL().openStream()) {
            return Optional.of(new ObjectMapper().readTree(self));
        } catch (IOException e) {
            return Optional.empty(); // not yet
        }
    }
}

package consul.launcher.bench;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The API of a new server without a leader, whose gossip pool has many clients.
final class CrowdedAgent implements AutoCloseable {

    static final String NODE_ID = "00000000-0000-4000-8000-000000000000";

    private final HttpServer server;

    CrowdedAgent(String name, String address, int clients) throws IOException {
        String own = member(name, address, "consul", NODE_ID);
        List<String> members = new ArrayList<>(List.of(own));
        for (int i = 1; i <= clients; i++) {
            String id = "00000000-0000-4000-8000-%012d".formatted(i);
            members.add(member("i-0c%015d".formatted(i), "127.2." + i / 250 + "." + (i % 250 + 1), "node", id));
        }
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(address), 8500), 0);
        answer("/v1/status/leader", "\"\"");
        answer("/v1/agent/join/", "null");
        answer("/v1/agent/members", "[" + String.join(",", members) + "]");
        answer("/v1/agent/self", """
                {"Config": {"NodeName": "%s", "NodeID": "%s", "Datacenter": "dc1", "Server": true, "Version": "1.21.0"},
                 "Member": %s,
                 "Stats": {"raft": {"state": "Follower", "last_log_term": "0", "last_log_index": "0",
                   "last_snapshot_term": "0", "last_snapshot_index": "0", "commit_index": "0", "applied_index": "0",
                   "last_contact": "never", "latest_configuration": "[]"}}}
                """.formatted(name, NODE_ID, own));
        server.start();
    }

    private static String member(String name, String address, String role, String id) {
        return """
                {"Name":"%s","Addr":"%s","Port":8301,"Tags":{"build":"1.21.0:4e96098f","dc":"dc1","id":"%s",\
                "port":"8300","role":"%s","segment":"","vsn":"2","vsn_max":"3","vsn_min":"2"},"Status":1,\
                "ProtocolMin":1,"ProtocolMax":5,"ProtocolCur":2,"DelegateMin":2,"DelegateMax":5,"DelegateCur":4}
                """.formatted(name, address, id, role);
    }

    private void answer(String path, String json) {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

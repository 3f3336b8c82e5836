package consul.launcher.agent.data;

import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.time.Durations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// `server_metadata.json` in a server's data directory, which records when the server was last running. A Consul
/// with [ConsulTrait#REJOIN_AGE_LIMIT] writes it once an hour, and not atomically. It refuses to start a server that
/// was off for longer than `server_rejoin_age_max`, or whose file is damaged (consul#20722).
public final class ServerMetadata {

    private static final Duration DEFAULT_MAX_AGE = Duration.ofDays(7);

    private static final String NAME = "server_metadata.json";

    /// Far above the real file's size in bytes. Keeps a damaged one from filling the launcher's small heap.
    private static final int LONGEST = 4096;

    private ServerMetadata() {}

    /// Why such a Consul will refuse to start, with the remedy; empty if it will start, or an older Consul wrote
    /// the data.
    ///
    /// @param maxAge `server_rejoin_age_max`; empty if the user doesn't set it
    public static Optional<String> refusal(Path data, Optional<String> maxAge, Instant now) {
        Path file = data.resolve(NAME);
        String consul = "Consul " + ConsulTrait.REJOIN_AGE_LIMIT.firstReleases() + " and newer";
        String damaged = file + " is damaged, so " + consul + " refuses to start: delete that file";
        try {
            if (Files.size(file) > LONGEST) {
                return Optional.of(damaged);
            }
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            Instant seen = Instant.ofEpochSecond(Math.max(0, Json.number(Json.parse(text), "last_seen_unix")));
            Duration most = maxAge.flatMap(Durations::parse).orElse(DEFAULT_MAX_AGE);
            if (!seen.isBefore(now.minus(most))) {
                return Optional.empty();
            }
            return Optional.of("this server was last up at " + seen + " according to " + file + ", more than "
                    + most.toHours() + " h ago (server_rejoin_age_max), so " + consul + " refuses to rejoin:"
                    + " delete that file, as when all servers were off. Only if the other servers have a leader and"
                    + " the data, empty " + data + " instead, so that it joins as a new server");
        } catch (IOException e) {
            // The file is missing before the first start. Consul reports any other failure itself.
            return Optional.empty();
        } catch (JsonException | DateTimeException e) {
            return Optional.of(damaged);
        }
    }
}

package consul.launcher.start.launch;

import consul.launcher.common.log.Log;
import consul.launcher.common.time.Durations;
import consul.launcher.start.plan.PassedServers;
import consul.launcher.watch.client.ClientRestarts;
import consul.launcher.watch.client.ClientRestarts.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/// Finds the servers for a client that waits for its certificate (`auto_encrypt`).
///
/// Such a Consul has no API through which the operator could join it, and asks only the servers of its command line.
/// So the launcher searches by tag again and again, and restarts Consul if that can help. The restart disturbs nobody,
/// since the agent serves nothing yet.
final class CertificateWait implements ClientRestarts.StartPoll {

    /// The pause between two searches lies between half of this time and all of it. Each is one request to EC2.
    private static final Duration PAUSE = Duration.ofSeconds(50);

    private static final String FAULT = "no server has signed this client's certificate yet";

    /// The Consul process that waits.
    interface Client {
        /// Whether it runs, and hasn't got its certificate.
        boolean awaitsCertificate();

        /// What it was started with.
        PassedServers servers();

        /// Tries Consul's endpoint of EC2 and searches by tag, both anew.
        PassedServers search();

        void passAtNextStart(PassedServers servers);
    }

    private final Client client;
    private final InstantSource clock;
    private final DoubleSupplier chance;
    private final Log log;

    private Optional<Instant> nextSearch = Optional.empty();

    /// @param chance a random number from 0 to 1
    CertificateWait(Client client, InstantSource clock, DoubleSupplier chance, Log log) {
        this.client = client;
        this.clock = clock;
        this.chance = chance;
        this.log = log;
    }

    @Override
    public void poll(boolean isApiClosed, ClientRestarts restarts) {
        if (!isApiClosed) {
            nextSearch = Optional.empty();
        } else if (nextSearch.isEmpty()) {
            searchAfter(PAUSE.dividedBy(2));
        } else if (!clock.instant().isBefore(nextSearch.get())) {
            renewServers(restarts);
            searchAfter(PAUSE);
        }
    }

    private void searchAfter(Duration pause) {
        nextSearch = Optional.of(clock.instant().plus(Durations.withJitter(pause, chance.getAsDouble())));
    }

    private void renewServers(ClientRestarts restarts) {
        if (!client.awaitsCertificate()) {
            return;
        }
        PassedServers passed = client.servers();
        PassedServers found = client.search().orAddressesOf(passed);
        Optional<Remedy> remedy = remedy(passed, found);
        // The certificate may have come during the search.
        if (remedy.isPresent() && client.awaitsCertificate() && restarts.allows(remedy.get(), FAULT)) {
            log.info(FAULT + ": restarting Consul after a new search by tag");
            client.passAtNextStart(found);
            restarts.restart();
        }
    }

    /// Consul doubles its pause after each refusal, up to ten minutes, and a restart resets that. But a restart would
    /// cut a slow search short, and where Consul's search works, each restart costs several requests to EC2.
    private static Optional<Remedy> remedy(PassedServers passed, PassedServers found) {
        if (!found.isSameStartAs(passed)) {
            return Optional.of(Remedy.CHANGED_COMMAND);
        }
        return found.areTriedAtOnce() ? Optional.of(Remedy.SAME_COMMAND) : Optional.empty();
    }
}

package consul.launcher.start.launch;

import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.CheckCopies;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.StoredCheck;
import consul.launcher.agent.data.StoredRegistrations;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.files.FileErrors;
import consul.launcher.common.json.Json;
import consul.launcher.common.log.Log;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.container.PassedSecrets;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.protection.Safeguard;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Keeps the instance's services in discovery when this launcher takes over from a running client.
///
/// Consul begins a stored check as critical, and first runs it at a random time within its interval. Only a check in
/// its configuration can begin with another status. So for this one start the launcher defines the same checks there,
/// with their last status. As soon as Consul has read them, they become stored checks again.
final class CheckHandover {

    /// Short, since a reload before the handover's end would read the definitions again.
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final LaunchPlan plan;
    private final LauncherContext context;
    private final Log log;
    private final CheckCopies copies;
    private final GeneratedFiles files;

    private boolean areDefined;

    CheckHandover(LaunchPlan plan, LauncherContext context) {
        this.plan = plan;
        this.context = context;
        this.log = context.log();
        this.copies = new CheckCopies(new DataFiles(plan.dataDirectory()));
        this.files = plan.passedSecrets()
                .map(PassedSecrets::files)
                .orElseGet(() -> context.generatedFiles(plan.dataDirectory()));
    }

    /// Call before Consul starts.
    ///
    /// @param statuses by the check's id, as the previous agent has just reported them
    /// @return the flags that Consul must get
    synchronized List<String> begin(Map<String, String> statuses) {
        if (statuses.isEmpty() || !plan.has(Safeguard.CHECK_HANDOVER)) {
            return List.of();
        }
        try {
            List<StoredCheck> checks = new ArrayList<>();
            Map<String, ObjectNode> definitions = new TreeMap<>();
            for (StoredCheck check : candidates()) {
                Optional<ObjectNode> definition =
                        Optional.ofNullable(statuses.get(check.id())).flatMap(check::definition);
                if (definition.isPresent()) {
                    checks.add(check);
                    definitions.put(check.id(), definition.get());
                }
            }
            if (!definitions.isEmpty()) {
                // The definitions come first, so that no mark takes their room on a full disk.
                define(definitions);
                copies.keep(checks);
                log.info("these checks keep their status until they run: " + definitions.keySet());
                Thread.ofPlatform().daemon().name("check-handover").start(this::finishOnceRead);
                return List.of(files.flag(GeneratedFiles.CHECKS));
            }
        } catch (IOException e) {
            log.warn("checks are critical until they run, since their status can't be passed to Consul: "
                    + FileErrors.describe(e));
            finish();
        }
        return List.of();
    }

    /// The stored checks that behave the same if the configuration defines them.
    private List<StoredCheck> candidates() throws IOException {
        List<String> arguments = plan.agentArguments();
        // Consul would give this token to a check of its configuration that has none.
        boolean replacesEmptyToken = ExplicitSettings.of(arguments).has("acl.tokens.config_file_service_registration");
        List<StoredCheck> stored = new StoredRegistrations(copies.files()).checksOfServices();
        return deletedByConsul(stored).stream()
                .filter(check -> !replacesEmptyToken || !check.token().isEmpty())
                .toList();
    }

    /// Consul deletes a check's file by the name that its own version would give it. After a downgrade a check can
    /// have both names, and Consul exits if it has deleted one that it has yet to read.
    private List<StoredCheck> deletedByConsul(List<StoredCheck> stored) {
        // The launcher has asked while it waited, and the runner keeps the answer.
        boolean namesByMd5 = !ConsulVersion.askOrNewest(context.runner()).has(ConsulTrait.CHECK_FILES_BY_SHA256);
        Set<String> withOtherName = stored.stream()
                .filter(check -> check.isNamedByMd5() != namesByMd5)
                .map(StoredCheck::id)
                .collect(Collectors.toSet());
        return stored.stream()
                .filter(check -> !withOtherName.contains(check.id()))
                .toList();
    }

    private void define(Map<String, ObjectNode> definitions) throws IOException {
        ObjectNode configuration = Json.newObject();
        configuration.putArray("checks").addAll(definitions.values());
        files.write(
                GeneratedFiles.CHECKS,
                configuration.toString(),
                plan.invocation().privileges());
        areDefined = !definitions.isEmpty();
    }

    private void finishOnceRead() {
        try {
            while (!copies.areOriginalsGone()) {
                Thread.sleep(PAUSE);
            }
            finish();
        } catch (IOException e) {
            warnOfUnfinished(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Makes the checks stored ones again. Call it when Consul has ended, and at a start, in case a launcher was
    /// killed.
    synchronized void finish() {
        if (!plan.keepsData()) {
            return;
        }
        try {
            // The definitions go first: with them, a reload would delete the stored checks again. Their file
            // stays, since a reload needs it.
            if (areDefined) {
                define(Map.of());
            }
            copies.putBack();
        } catch (IOException e) {
            warnOfUnfinished(e);
        }
    }

    private void warnOfUnfinished(IOException e) {
        log.warn("checks that were handed over aren't stored again, so the next start tries that: "
                + FileErrors.describe(e));
    }
}

package consul.launcher.drill;

import consul.launcher.drill.comparison.ScriptComparison;
import consul.launcher.drill.comparison.TemplateDrill;
import consul.launcher.drill.ecs.RestoredLocks;
import consul.launcher.drill.ecs.SecureDrill;
import consul.launcher.drill.fault.BackoffDrill;
import consul.launcher.drill.fault.FaultStep;
import consul.launcher.drill.fault.ProcessFault;
import consul.launcher.drill.fault.RecoveryFaults;
import consul.launcher.drill.fault.RestoreFaults;
import consul.launcher.drill.fault.RestoreRaces;
import consul.launcher.drill.history.HistoryDrill;
import consul.launcher.drill.route.RouteDrill;
import consul.launcher.drill.scenario.AlarmDrill;
import consul.launcher.drill.scenario.ClientDrill;
import consul.launcher.drill.scenario.FailoverDrill;
import consul.launcher.drill.scenario.FirstLeaderDrill;
import consul.launcher.drill.scenario.Ipv6Drill;
import consul.launcher.drill.scenario.LargeValueDrill;
import consul.launcher.drill.scenario.LossDrill;
import consul.launcher.drill.scenario.Move;
import consul.launcher.drill.scenario.OwnNamesDrill;
import consul.launcher.drill.scenario.PartitionDrill;
import consul.launcher.drill.scenario.RollingRestart;
import consul.launcher.drill.scenario.SecondaryDrill;
import consul.launcher.drill.scenario.SnapshotDrill;
import consul.launcher.drill.scenario.StalledVoterDrill;
import consul.launcher.drill.scenario.UntidyDrill;
import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import java.util.List;

/// Hands a scenario to the class that plays it. Each ends well or throws an AssertionError.
record ScenarioPlayer(Scenario scenario, Stage stage) {

    void play() {
        switch (scenario) {
            case HISTORY -> new HistoryDrill(stage).play();
            case SECONDARY, SECONDARY_RESTORED -> {
                try (SecondaryDrill drill = new SecondaryDrill(stage)) {
                    drill.play(scenario);
                }
            }
            case RESTORED_LOCKS_PLAIN -> RestoredLocks.form(stage).playPlain();
            case ECS_VERSUS_SCRIPT -> new ScriptComparison(stage).play();
            case DISK_VERSUS_SCRIPT -> new ScriptComparison(stage).playStalledDisk();
            case NETWORK_VERSUS_SCRIPT -> new ScriptComparison(stage).playVanishedLeader();
            case RIGHT_ANSWERS -> new TemplateDrill(stage).playRightAnswers();
            case DEAD_LEADERS -> new TemplateDrill(stage).playDeadLeaders();
            case FIRST_LEADER -> new FirstLeaderDrill(stage).play();
            case FAILOVER_1 -> new FailoverDrill(stage).play(1);
            case FAILOVER_2 -> new FailoverDrill(stage).play(2);
            case FAILOVER_5 -> new FailoverDrill(stage).play(5);
            case ROUTE, ROUTE_NO_STORE -> {
                try (RouteDrill drill = new RouteDrill(stage, /* hasStore= */ scenario == Scenario.ROUTE)) {
                    drill.play();
                }
            }
            default -> playOfGroup();
        }
    }

    /// One of those that an option of the drill selects together.
    private void playOfGroup() {
        if (Scenario.alarms().contains(scenario)) {
            new AlarmDrill(stage).play(scenario);
            return;
        }
        if (Scenario.faults().contains(scenario)) {
            playFaults();
            return;
        }
        if (Scenario.secure().contains(scenario)) {
            new SecureDrill(stage).play(scenario);
            return;
        }
        if (scenario.compareTo(Scenario.LIFETIME) > 0) {
            try (SnapshotDrill drill = new SnapshotDrill(stage)) {
                drill.play(scenario);
            }
            return;
        }
        switch (scenario) {
            case OWN_NAMES -> new OwnNamesDrill(stage).play();
            case CLIENT_TASKS -> new ClientDrill(stage).play();
            case LATE, FULL_DISK, HUNG, SURVIVOR_AWAY, EMPTY_CLUSTER, LAST_COPY ->
                new UntidyDrill(stage).play(scenario);
            case PARTITION, GOSSIP_ONLY, CUT_THEN_LOSS -> new PartitionDrill(stage).play(scenario);
            case STALLED, STALLED_SECURE, STALLED_DISK, STALLED_FIVE -> new StalledVoterDrill(stage).play(scenario);
            case LARGE_VALUE -> new LargeValueDrill(stage).play();
            case IPV6 -> new Ipv6Drill(stage).play();
            case ROLLING_RESTART -> new RollingRestart(stage).play();
            case MOVE, MOVE_FIVE -> new Move(stage).toLauncher();
            default -> new LossDrill(stage).play(scenario);
        }
    }

    /// Each hang lasts 30 s, and the backoff grows to a minute, so two scenarios share the hangs of a recovery.
    private void playFaults() {
        List<FaultStep> all = FaultStep.FIRST_COPY.through(FaultStep.RESUMED_VERIFICATION);
        List<FaultStep> early = FaultStep.FIRST_COPY.through(FaultStep.LAST_COPY);
        List<FaultStep> late = all.subList(early.size(), all.size());
        switch (scenario) {
            case RECOVERY_KILL -> new RecoveryFaults(stage).play(ProcessFault.OPERATOR_KILLED, all);
            case RECOVERY_HANG_1 -> new RecoveryFaults(stage).play(ProcessFault.OPERATOR_FROZEN, early);
            case RECOVERY_HANG_2 -> new RecoveryFaults(stage).play(ProcessFault.OPERATOR_FROZEN, late);
            case RECOVERY_BLOCKED ->
                new RecoveryFaults(stage).play(ProcessFault.THREAD_BLOCKED, List.of(FaultStep.BEFORE_START));
            case RECOVERY_LAUNCHER -> new RecoveryFaults(stage).play(ProcessFault.LAUNCHER_KILLED, all);
            case RESTORE_KILL -> new RestoreFaults(stage).killProcesses();
            case RESTORE_LOST -> new RestoreFaults(stage).loseServer();
            case RESTORE_TOGETHER -> new RestoreRaces(stage).play();
            case BACKOFF -> new BackoffDrill(stage).play();
            default -> throw new IllegalStateException(scenario.label());
        }
    }
}

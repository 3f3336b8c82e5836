package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A raft configuration; each server has the address of when it was added or last changed.
record SimulatedConfig(List<RaftServer> slots) {

    static final SimulatedConfig NONE = new SimulatedConfig(List.of());

    SimulatedConfig {
        slots = List.copyOf(slots);
    }

    boolean isNone() {
        return slots.isEmpty();
    }

    boolean isVoter(String id) {
        return slot(id).filter(RaftServer::voter).isPresent();
    }

    boolean names(String id) {
        return slot(id).isPresent();
    }

    Optional<RaftServer> slot(String id) {
        return slots.stream().filter(slot -> slot.id().equals(id)).findFirst();
    }

    int majority() {
        return (int) slots.stream().filter(RaftServer::voter).count() / 2 + 1;
    }

    SimulatedConfig with(RaftServer changed) {
        List<RaftServer> all = new ArrayList<>(without(changed.id()).slots);
        all.add(changed);
        return new SimulatedConfig(all);
    }

    SimulatedConfig without(String id) {
        return new SimulatedConfig(
                slots.stream().filter(slot -> !slot.id().equals(id)).toList());
    }
}

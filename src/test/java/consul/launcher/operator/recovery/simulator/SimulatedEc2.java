package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.Member;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.AwsFailure.Kind;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.Launches;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Answers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// EC2: instances and what the API says about them, which is late, sometimes wrong and sometimes nothing.
final class SimulatedEc2 {

    /// The API's answers lag behind by up to that; a machine needs longer to boot.
    static final int LAG = 9;

    static final int BOOT = 20;

    private static final Optional<String> GROUP = Optional.of("servers");

    /// What is wrong with the API for a while: a failure by the name of its kind, or wrong answers.
    enum Trouble {
        DENIED,
        THROTTLED,
        UNREACHABLE,
        WRONG_REGION,
        INCOMPLETE,
        /// The API of another account answers: it doesn't know this one's instances, or calls their namesakes
        /// terminated.
        FOREIGN,
        /// One bad moment in which a living instance, or every one but the own, reads terminated.
        GLITCH
    }

    /// @param victim of a glitch: an instance id, or `*`
    record Troubled(Trouble trouble, long from, long to, String victim) {}

    final List<SimulatedServer> servers = new ArrayList<>();
    final SimulatedNetwork network = new SimulatedNetwork();
    final List<Troubled> troubles = new ArrayList<>();

    /// For how many seconds a terminated instance keeps its tags; AWS says only "a short while". By default it keeps
    /// them for as long as EC2 lists it.
    long tagSeconds = Long.MAX_VALUE;

    private final List<String> freeAddresses = new ArrayList<>();
    private final SplittableRandom random;
    private int next = 10;
    private int disks;
    private int addresses;

    SimulatedEc2(SplittableRandom random) {
        this.random = random;
    }

    static Instant time(long second) {
        return Instant.ofEpochSecond(1_800_000_000L + second);
    }

    /// The instances with which a history begins are a day old.
    private static Instant launchTime(long second) {
        return time(second == 0 ? -86_400 : second);
    }

    /// A new instance with a new disk, or with one that belonged to another.
    SimulatedServer launch(SimulatedDisk disk, long now, int group) {
        SimulatedServer server = new SimulatedServer("i-" + (10_000_000 + next), address(), disk, network, now);
        next++;
        server.group = group;
        server.boots = now + BOOT + random.nextInt(40);
        servers.add(server);
        return server;
    }

    SimulatedDisk newDisk() {
        disks++;
        return new SimulatedDisk("raft-" + (109 + disks));
    }

    /// As often as not the address that a dead one had.
    private String address() {
        if (!freeAddresses.isEmpty() && random.nextInt(10) < 7) {
            return freeAddresses.remove(random.nextInt(freeAddresses.size()));
        }
        return unusedAddress();
    }

    String unusedAddress() {
        addresses++;
        return "10.0.0." + (99 + addresses) + ":8300";
    }

    void newAddress(SimulatedServer server) {
        String old = server.address;
        server.address = address();
        freeAddresses.add(old);
    }

    void terminate(SimulatedServer server, long now) {
        if (server.isEnding()) {
            return;
        }
        server.change(State.SHUTTING_DOWN, now);
        // The system goes down at some time while it is shutting-down; until then Consul may well run.
        int takes = random.nextInt(3) == 0 ? 1 + random.nextInt(60) : 1 + random.nextInt(12);
        server.terminates = now + takes;
        server.dies = Math.min(server.dies, now + random.nextInt(takes));
        server.boots = Long.MAX_VALUE;
    }

    void tick(long now) {
        for (SimulatedServer server : servers) {
            if (server.state == State.SHUTTING_DOWN && now >= server.terminates) {
                server.change(State.TERMINATED, now);
                freeAddresses.add(server.address);
            } else if (server.state == State.STOPPING && now >= server.terminates) {
                server.change(State.STOPPED, now);
            } else if (server.state == State.PENDING && now >= server.launched + 3) {
                server.change(State.RUNNING, now);
            }
        }
    }

    boolean isTroubled(long now) {
        return troubleAt(now).isPresent();
    }

    private Optional<Troubled> troubleAt(long now) {
        return troubles.stream()
                .filter(one -> now >= one.from() && now < one.to())
                .findFirst();
    }

    Ec2Answers round(SimulatedServer asker, long now) {
        Optional<Troubled> troubled = troubleAt(now);
        Optional<Trouble> trouble = troubled.map(Troubled::trouble);
        boolean foreign = trouble.equals(Optional.of(Trouble.FOREIGN));
        if (trouble.isPresent() && !foreign && trouble.get() != Trouble.GLITCH) {
            Kind kind = Kind.valueOf(trouble.get().name());
            DescribeInstancesResult failed = new AwsFailure(kind, "trouble", "trouble");
            return new Ec2Answers(time(now), failed, failed);
        }
        boolean empty = foreign && random.nextBoolean();
        String victim = troubled.map(Troubled::victim).orElse("");
        List<Ec2Instance> all = new ArrayList<>();
        List<Ec2Instance> tagged = new ArrayList<>();
        for (SimulatedServer server : servers) {
            State seen = server.seen(now, random.nextInt(LAG + 1));
            if (seen == State.UNKNOWN || empty || (foreign && server == asker)) {
                continue;
            }
            boolean wrong = foreign || server.id.equals(victim) || (victim.equals("*") && server != asker);
            List<String> addresses = seen == State.TERMINATED ? List.of() : List.of(Member.host(server.address));
            State state = wrong ? State.TERMINATED : seen;
            var launches = new Launches(launchTime(server.launched), launchTime(server.started));
            var instance = new Ec2Instance(server.id, state, addresses, GROUP, Optional.of(launches));
            all.add(instance);
            if (server.tagged && !server.isGoneFor(tagSeconds, now)) {
                tagged.add(instance);
            }
        }
        return new Ec2Answers(time(now), new Instances(all), new Instances(tagged));
    }
}

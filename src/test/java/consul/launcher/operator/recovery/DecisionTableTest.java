package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.NOW;
import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.task.Decision;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The decision table, a row a case, and what is said where nothing is done.
class DecisionTableTest {

    /// The scenario; the servers, the last of which is this one, and what happened to each; `recover`, or what
    /// [Scene#key] begins with. The drill is three servers of which two are terminated and replaced.
    private static final String TABLE = """
            3 servers, 2 terminated and replaced     | drill                                              | recover
            the same, not yet replaced               | abc: dead a, dead b                                | recover
            the same, the dead long forgotten        | drill: purged a, purged b                          | recover
            3 servers, 1 terminated                  | abc: dead a, alive b                               | QUORUM_ANSWERS
            3 servers, all alive                     | abc: alive a, alive b                              | QUORUM_ANSWERS
            a voter never heard of the best log's    | abc: dead a, of b ab                               | OUTDATED_VOTER[i-0000000b]
            this voter never heard of its removal    | abc: dead a, ahead b ab                            | OUTDATED_VOTER[i-0000000c]
            the same, and the other voter is stopped | abc: stopped a, ahead b ab                         | MAY_COME_BACK[i-0000000a]
            leader flapping, quorum alive            | abc: alive a, alive b, leader 20                   | LEADER
            3 servers, 2 stopped                     | abc: stopped a, stopped b                          | MAY_COME_BACK[i-0000000a, i-0000000b]
            3 servers, 2 stopping or shutting-down   | abc: stopping a, shutting_down b                   | MAY_COME_BACK[i-0000000a, i-0000000b]
            3 servers, 1 terminated, 1 stopped       | abc: dead a, stopped b                             | MAY_COME_BACK[i-0000000b]
            2 unreachable, EC2 says running          | abc: running a, running b                          | ALIVE[i-0000000a, i-0000000b]
            EC2 API down                             | abc: running a, running b, ec2 UNREACHABLE         | EC2
            EC2 API denied                           | abc: running a, running b, ec2 DENIED              | EC2
            EC2 API throttled                        | abc: running a, running b, ec2 THROTTLED           | EC2
            EC2 API of the wrong region              | abc: running a, running b, ec2 WRONG_REGION        | EC2
            a page is missing                        | abc: running a, running b, ec2 INCOMPLETE          | EC2
            id not found                             | abc: purged a, purged b                            | NOT_FOUND[i-0000000a, i-0000000b]
            terminated, but seen so only once        | abc: terminated a, terminated b                    | PROOF_INCOMPLETE[i-0000000a, i-0000000b]
            5 servers, 3 terminated, 2 survivors     | abcde: dead a, dead b, dead c, alive d             | recover
            the same, survivors can't see each other | abcde: dead a, dead b, dead c, running d           | NO_ANSWER[i-0000000d]
            all replaced, nobody holds raft state    | c: blank c                                         | NO_SURVIVOR
            confirmation time not over               | drill: watched 59                                  | CONFIRMING
            a newcomer is silent                     | drill: running d                                   | NO_ANSWER[i-0000000d]
            a newcomer is stopped                    | drill: stopped d                                   | MAY_COME_BACK[i-0000000d]
            a voter is no instance                   | abc: renamed a, running b                          | NOT_AN_INSTANCE[web-1]
            a voter may have moved                   | drill: moved a                                     | MOVED[i-0000000a at 10.0.0.10]
            a move comes before an unknown instance  | abc: purged a, purged b, moved a                   | MOVED[i-0000000a at 10.0.0.10]
            a voter was never seen                   | abc: forgotten a, running b                        | NAME_UNKNOWN[id-a]
            the agent does not answer                | abc: running a, running b, silent c                | NO_LOCAL_ANSWER
            own instance without the tag             | drill: untagged c                                  | OWN_INSTANCE_UNSEEN[i-0000000c]
            one dead and one silent of 3             | abc: dead a, running b                             | ALIVE
            two dead of 5                            | abcde: dead a, dead b, running c, running d        | ALIVE
            two dead of 4 leave no majority          | abcd: dead a, dead b, alive c                      | recover
            one dead of 4 leaves one                 | abcd: dead a, running b, running c                 | ALIVE
            an instance with the tag is silent       | drill: pending f                                   | NO_ANSWER[i-0000000f]
            a server in gossip is silent             | drill: untagged f                                  | NO_ANSWER[i-0000000f]
            a voter without the tag is silent        | abcde: dead a, dead b, dead c, untagged d          | NO_ANSWER[i-0000000d]
            all voters dead, but no list             | drill: ec2 UNREACHABLE                             | EC2
            a leader within the confirmation time    | drill: leader 59                                   | LEADER
            a leader before it                       | drill: leader 60                                   | recover
            more may be lost than is allowed         | drill: allows 9                                    | by hand, accepting 10s
            as much as is allowed                    | drill: allows 10                                   | recover
            there is no bound                        | drill: without list, allows 31536000               | by hand, accepting any
            who wrote the disk may live              | drill: writer f                                    | NO_ANSWER[i-0000000f]
            a peers.json of a person                 | drill: peers.json STRAY                            | STRAY_PEERS_JSON
            one of ours                              | drill: peers.json OURS                             | recover
            no EC2 instance                          | drill: without instance                            | NO_INSTANCE_ID
            no data and no tag, as at a first start  | c: blank c, without tag                            | NO_DATA
            no data and no EC2 instance              | c: blank c, without instance                       | NO_DATA
            no tag configured                        | drill: without tag                                 | NO_TAG
            ACLs deny agent:read                     | abc: running a, running b, denied agent            | ACL_DENIED[agent = "read"]
            a dead one answers                       | drill: empty a                                     | CONTRADICTION[i-0000000a]
            newcomers founded a cluster              | drill: of d de                                     | SECOND_CLUSTER[i-0000000c, i-0000000d]
            blank, with a survivor elsewhere         | c: blank c, of a abd, dead b, dead d               | NO_LOCAL_DATA
            a living voter re-uses a dead one's IP   | abc: dead a, answers bba                           | QUORUM_ANSWERS
            a newcomer re-uses a dead one's IP       | drill: empty dda, seen dda                         | recover
            a disk was copied                        | drill: answers dcd                                 | DUPLICATE_IDENTITY
            a dead voter's disk answers elsewhere    | drill: answers dbd                                 | QUORUM_ANSWERS
            it was seen where it may live            | drill: running d, seen dbd                         | ALIVE[i-0000000d]
            """;

    /// @param decision `recover`, or what [Scene#key] begins with
    record Row(String scenario, Scene scene, String decision) {
        @Override
        public String toString() {
            return scenario;
        }
    }

    private static Row row(String line) {
        String[] cells = line.split(" *\\| *");
        String[] parts = cells[1].split(": ");
        Scene scene = parts[0].equals("drill") ? Scene.drill() : Scene.of(parts[0]);
        for (String event : parts.length > 1 ? parts[1].split(", ") : new String[0]) {
            String what = event.substring(0, event.indexOf(' '));
            String which = event.substring(event.indexOf(' ') + 1);
            switch (what) {
                case "dead" -> scene.dead(which);
                case "alive" -> scene.survivor(which, 5, 99);
                case "blank" -> scene.blank();
                case "silent" -> scene.silent();
                case "purged" -> scene.purged(which).reaped(which);
                case "untagged" ->
                    scene.gossip(which, Member.Status.ALIVE)
                            .state(which, State.RUNNING)
                            .untagged(which);
                case "renamed" -> scene.renamed(which, "web-1");
                case "moved" -> scene.mayHaveMoved(which);
                case "forgotten" -> scene.forgotten(which);
                case "ec2" -> scene.ec2Fails(AwsFailure.Kind.valueOf(which));
                case "leader" -> scene.leaderSeenBy("d", NOW.minusSeconds(Long.parseLong(which)));
                case "watched" -> scene.watchedSince(NOW.minusSeconds(Long.parseLong(which)));
                case "allows" -> scene.maxLoss(Duration.ofSeconds(Long.parseLong(which)));
                case "writer" ->
                    scene.state(which, State.RUNNING).untagged(which).owner(Optional.of(instance(which)));
                case "peers.json" -> scene.peersFile(PeersFile.valueOf(which));
                case "denied" -> scene.refuses("this server's agent", which + " = \"read\"");
                case "of" ->
                    scene.answers(
                            which.substring(0, 1), Scene.of(which.substring(2)).raft(1, 9));
                case "ahead" ->
                    scene.answers(
                            which.substring(0, 1), Scene.of(which.substring(2)).raft(6, 200));
                // By three letters: on whose instance, with whose node id, and at whose address.
                case "answers" -> answer(scene, which, Scene.of("abc").raft(5, 99));
                case "empty" -> answer(scene, which.length() == 1 ? which.repeat(3) : which, AgentReport.NO_RAFT_DATA);
                case "seen" ->
                    scene.member(
                            letter(which, 0),
                            Scene.member(
                                    instance(letter(which, 0)),
                                    id(letter(which, 1)),
                                    address(letter(which, 2)),
                                    Member.Status.FAILED));
                case "without" -> {
                    switch (which) {
                        case "instance" -> scene.noInstance();
                        case "list" -> scene.listed(Optional.empty());
                        default ->
                            scene.settings(it ->
                                    new RecoverySettings(it.mode(), it.confirmation(), it.maxLoss(), Optional.empty()));
                    }
                }
                default -> scene.unreachable(which).state(which, State.valueOf(what.toUpperCase(Locale.ROOT)));
            }
        }
        return new Row(cells[0], scene, cells[2]);
    }

    private static void answer(Scene scene, String letters, RaftStats raft) {
        String on = letter(letters, 0);
        scene.answer(on, Scene.report(instance(on), id(letter(letters, 1)), address(letter(letters, 2)), raft));
    }

    private static String letter(String letters, int index) {
        return letters.substring(index, index + 1);
    }

    static Stream<Row> rows() {
        return TABLE.lines().map(DecisionTableTest::row);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void decidesAsTheTableSays(Row row) {
        Decision<RecoveryPlan> decision = row.scene().decision();
        String key = decision instanceof Decision.Do(RecoveryPlan plan)
                ? plan.excessLoss().map(loss -> "by hand, accepting " + loss).orElse("recover")
                : Scene.key(decision);
        assertTrue(key.startsWith(row.decision()), Scene.key(decision) + ": " + RecoveryReporter.headline(decision));
        if (decision instanceof Decision.Blocked<RecoveryPlan> blocked) {
            String next = blocked.nextStep().orElse("");
            boolean needsNoStep = blocked.isBlockedBy(BlockedReason.PROOF_INCOMPLETE);
            assertTrue(needsNoStep ? next.isEmpty() : next.length() > 10 && !next.contains("{}"), next);
            blocked.subjects()
                    .forEach(subject ->
                            assertTrue(blocked.line("recovery").contains(subject), blocked.line("recovery")));
        }
    }

    @Test
    void hasARowForEveryReason() {
        Set<BlockedReason> missing = EnumSet.allOf(BlockedReason.class);
        rows().forEach(row -> {
            if (row.scene().decision() instanceof Decision.Blocked<RecoveryPlan> blocked) {
                missing.remove(blocked.reason());
            }
        });
        // These come from acting, not from deciding.
        assertEquals(
                EnumSet.of(
                        BlockedReason.NOT_GATHERED,
                        BlockedReason.STOP_FAILED,
                        BlockedReason.APPLY_FAILED,
                        BlockedReason.FATAL_PLAN,
                        BlockedReason.VERIFY_FAILED),
                missing);
    }
}

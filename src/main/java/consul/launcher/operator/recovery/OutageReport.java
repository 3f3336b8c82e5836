package consul.launcher.operator.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.operator.evidence.BlockedReason;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operator's latest decision about an outage: the file `launcher/report`.
///
/// @param decidesAt the end of the confirmation time; empty once there is a decision
/// @param plan its hash, if the decision is a plan
/// @param excessLoss the plan's possible loss as `--accept-loss` takes it, if that is above the limit
/// @param obstacle why the recovery is blocked, if it is
/// @param text the decision, in words for the user
public record OutageReport(
        Instant at,
        Optional<Instant> leaderlessSince,
        Optional<Instant> decidesAt,
        Optional<String> plan,
        Optional<String> excessLoss,
        Optional<BlockedReason> obstacle,
        String text) {

    private static final Pattern HASH = Pattern.compile("[0-9a-f]{12}");

    /// Formats 1 and 2 have text: the time, perhaps a line `leaderless SINCE [DECIDES]`, and the decision.
    private static final Pattern TEXT_FORMAT = Pattern.compile(
            "(?<at>\\S+)(?:\nleaderless (?<since>\\S+)(?: (?<decides>\\S+))?)?\n?(?<text>.*)", Pattern.DOTALL);

    private static final Pattern PLAN_IN_TEXT = Pattern.compile("By hand: consul-launcher recovery apply (\\S{12})");

    /// The obstacles that come and go without a person, as while ECS replaces the task of a new server.
    private static final List<BlockedReason> TEMPORARY = List.of(
            BlockedReason.NO_ANSWER, BlockedReason.NO_LOCAL_ANSWER, BlockedReason.EC2, BlockedReason.PROOF_INCOMPLETE);

    public OutageReport {
        // The hash becomes part of file names, and Consul's user may write the report.
        plan = plan.filter(HASH.asMatchPredicate());
    }

    public static Optional<OutageReport> read(LauncherFiles files) throws IOException {
        Optional<String> content = files.read(LauncherFiles.REPORT);
        if (content.isEmpty()) {
            return Optional.empty();
        }
        try {
            String text = content.get();
            return Optional.of(text.startsWith("{") ? fromJson(Json.parse(text)) : fromText(text));
        } catch (JsonException | DateTimeException e) {
            throw new IOException(files.path(LauncherFiles.REPORT) + " is damaged", e);
        }
    }

    /// Whether the recovery lacks only an answer of an agent or of EC2, so that a plan may come back by itself.
    public boolean awaitsAnswer() {
        return obstacle.filter(TEMPORARY::contains).isPresent();
    }

    /// Whether the text ends with a step for the user.
    public boolean hasStep() {
        return obstacle.flatMap(BlockedReason::nextStep).isPresent();
    }

    void write(LauncherFiles files) throws IOException {
        ObjectNode json = Json.newObject().put("at", at.toString());
        leaderlessSince.ifPresent(time -> json.put("leaderlessSince", time.toString()));
        decidesAt.ifPresent(time -> json.put("decidesAt", time.toString()));
        plan.ifPresent(hash -> json.put("plan", hash));
        excessLoss.ifPresent(loss -> json.put("excessLoss", loss));
        obstacle.ifPresent(reason -> json.put("obstacle", reason.name()));
        json.put("text", text);
        files.write(LauncherFiles.REPORT, json + "\n");
    }

    private static OutageReport fromJson(JsonNode json) throws JsonException {
        return new OutageReport(
                Instant.parse(Json.text(json, "at")),
                time(json.path("leaderlessSince").textValue()),
                time(json.path("decidesAt").textValue()),
                json.optional("plan").map(JsonNode::asText),
                json.optional("excessLoss").map(JsonNode::asText),
                Stream.of(BlockedReason.values())
                        .filter(it -> it.name().equals(json.path("obstacle").asText()))
                        .findFirst(),
                Json.text(json, "text"));
    }

    private static OutageReport fromText(String content) {
        Matcher parts = TEXT_FORMAT.matcher(content);
        if (!parts.matches()) {
            throw new DateTimeException("it doesn't begin with a time");
        }
        Optional<String> plan = PLAN_IN_TEXT
                .matcher(content)
                .results()
                .map(match -> match.group(1))
                .findFirst();
        return new OutageReport(
                Instant.parse(parts.group("at")),
                time(parts.group("since")),
                time(parts.group("decides")),
                plan,
                Optional.empty(),
                Optional.empty(),
                parts.group("text"));
    }

    private static Optional<Instant> time(@Nullable String text) {
        return Optional.ofNullable(text).map(Instant::parse);
    }
}

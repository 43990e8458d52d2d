package io.trireme.operations.status;

import io.trireme.api.text.TerminalText;
import io.trireme.config.report.Problem;
import io.trireme.config.report.Problem.Severity;
import io.trireme.config.report.ServerReports;
import io.trireme.config.wait.Wait;
import io.trireme.operations.status.ClusterVerdict.Health;
import io.trireme.operations.status.ServerStatus.Raft;
import io.trireme.operations.status.ServerStatus.State;
import io.trireme.operations.status.ServerStatus.Versions;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The answer with which {@code trireme status} begins: a server's {@link ClusterVerdict}, and what
 * only this machine can see, such as that a server does not respond to it.
 */
public final class StatusSummary {
    private static final String RETRY = "trireme status --timeout 60s";
    private static final Duration START_WAIT = Duration.ofSeconds(20);
    private static final Duration REPORT_WAIT = Duration.ofSeconds(2);

    private final ClusterStatus status;
    private final ClusterVerdict verdict;

    private StatusSummary(ClusterStatus status, ClusterVerdict verdict) {
        this.status = status;
        this.verdict = verdict;
    }

    public static StatusSummary of(ClusterStatus status) {
        ClusterVerdict verdict =
                status.cluster().isMissingNode()
                        ? withoutVerdict(status)
                        : ClusterVerdict.read(status.cluster());
        // The verdict already names each server that it knows not to be ready.
        Stream<Problem> silent =
                status.servers().stream()
                        .filter(server -> server.state() != State.UP)
                        .filter(server ->
                                status.member(server.name()).path("ready").asBoolean(true))
                        .map(StatusSummary::noResponse);
        return new StatusSummary(status, verdict)
                .withProblems(Stream.concat(verdict.problems().stream(), silent));
    }

    private static ClusterVerdict withoutVerdict(ClusterStatus status) {
        if (status.has(State.UP)) {
            String message = "the cluster's status cannot be read: " + status.failure();
            return new ClusterVerdict(
                    Health.UNKNOWN,
                    "no server has reported on the whole cluster",
                    Optional.empty(),
                    List.of(Problem.warning("status-unavailable", message, RETRY)));
        }
        if (status.has(State.UNKNOWN)) {
            return new ClusterVerdict(
                    Health.UNKNOWN,
                    "no server responds",
                    Optional.empty(),
                    List.of(
                            Problem.error(
                                    "quorum-unknown",
                                    "quorum unknown: no server responds",
                                    RETRY)));
        }
        return new ClusterVerdict(
                Health.UNAVAILABLE,
                "no server is running",
                Optional.empty(),
                List.of(Problem.error("no-quorum", "no quorum: no server is running", "")));
    }

    private static Problem noResponse(ServerStatus server) {
        return server.state() == State.DOWN
                ? ServerProblems.down(server.name(), server.reason())
                : ServerProblems.unreachable(server.name(), server.reason());
    }

    /**
     * Diagnoses a cluster whose servers have just become ready. It waits a bounded time for the
     * first backup, and for the servers' reports of each other, which are slightly behind.
     */
    public static StatusSummary afterStart(StatusReader reader)
            throws IOException, InterruptedException {
        var _ = Wait.upTo(START_WAIT).poll(reader::readWithVerdict, status -> !status.isStarting());
        return Wait.upTo(REPORT_WAIT)
                .poll(() -> of(reader.readWithVerdict()), StatusSummary::isHealthy);
    }

    public ClusterStatus status() {
        return status;
    }

    /** Whether the summary begins with "Healthy". */
    public boolean isHealthy() {
        return verdict.health() == Health.HEALTHY;
    }

    /** Adds problems that only this machine shows. */
    public StatusSummary with(List<Problem> local) {
        return withProblems(Stream.concat(local.stream(), verdict.problems().stream()));
    }

    private StatusSummary withProblems(Stream<Problem> problems) {
        return new StatusSummary(status, verdict.withProblems(problems.toList()));
    }

    /** Adapts each problem, such as its command to the way in which the cluster was named. */
    public StatusSummary map(UnaryOperator<Problem> change) {
        return withProblems(verdict.problems().stream().map(change));
    }

    /** Puts known causes first, and drops the commands for the errors that they may explain. */
    public StatusSummary causedBy(List<Problem> causes) {
        if (causes.isEmpty()) {
            return this;
        }
        var others =
                verdict.problems().stream()
                        .filter(one -> !causes.contains(one))
                        .map(one -> one.severity() == Severity.ERROR ? one.withCommand("") : one);
        return withProblems(Stream.concat(causes.stream(), others));
    }

    /** The first line. */
    public String summary() {
        return verdict.summary();
    }

    /** Each problem on a line, and its command on an indented one. */
    public String problemText() {
        var text = new StringBuilder();
        for (Problem problem : verdict.problems()) {
            text.append(problem.severity() == Severity.WARNING ? "warning: " : "")
                    .append(TerminalText.printableLines(problem.message()))
                    .append('\n');
            if (!problem.command().isEmpty()) {
                text.append("    ")
                        .append(problem.command())
                        .append(problem.machine().isEmpty() ? "" : "    # on " + problem.machine())
                        .append('\n');
            }
        }
        return text.toString();
    }

    /**
     * The end of {@code init} and {@code join}. It does not advise restarting a silent agent, whose
     * machine may be joining now, or may have to join again after a restore.
     */
    public String textAfterInstall() {
        return map(one ->
                        one.command().equals(NodeCounts.RESTART_AGENT) ? one.withCommand("") : one)
                        .problemText()
                + summary()
                + status.nextLevel().map(needs -> "\n" + needs).orElse("");
    }

    /** The document of {@code status -o json}. */
    public ObjectNode toJson(Instant now, List<LocalNodeStatus> nodes) {
        ObjectNode root =
                ServerReports.JSON
                        .createObjectNode()
                        .put("health", verdict.health().label())
                        .put("healthy", isHealthy())
                        .put("summary", summary());
        verdict.putProblemsInto(root);
        ArrayNode servers = root.putArray("servers");
        status.servers().forEach(server -> putServer(servers.addObject(), server));
        ObjectNode leaders = root.putObject("leaders");
        status.leaders()
                .forEach((name, lease) ->
                        leaders.putObject(name)
                                .put("holder", lease.holder())
                                .put("lapsed", lease.lapsed())
                                .put(
                                        "stalled",
                                        ClusterStatus.text(
                                                        status.entry("leaders", "role", name)
                                                                .path("stalled"))
                                                .orElse(null))
                                .put("since", lease.since())
                                .put("transitions", lease.transitions()));
        root.put("quorum", status.hasQuorum())
                .put("quorumKnown", status.hasQuorum() || !status.has(State.UNKNOWN))
                .put("clusterVersion", status.versions().map(Versions::cluster).orElse(null))
                .set("failuresTolerated", status.cluster().path("quorum").get("failuresTolerated"))
                .put("level", verdict.level().orElse(null))
                .put("nextLevelNeeds", status.nextLevel().orElse(null));
        status.offSite().ifPresent(copy -> root.set("offSite", copy));
        if (status.cluster().hasNonNull("operation")) {
            root.set("operation", status.cluster().get("operation"));
        }
        status.secretsUnencrypted().ifPresent(reason -> root.put("secretsUnencrypted", reason));
        root.put("asOf", status.asOf(now).map(Instant::toString).orElse(null));
        for (var node : nodes) {
            root.withArrayProperty("nodes")
                    .addObject()
                    .put("name", node.name())
                    .put("address", node.address())
                    .put("initPid", node.init().orElse(null))
                    .put("containerdPid", node.containerd().orElse(null))
                    .put("agentPid", node.agent().orElse(null));
        }
        return root;
    }

    private void putServer(ObjectNode into, ServerStatus server) {
        JsonNode member = status.member(server.name());
        Optional<String> cause =
                ClusterStatus.text(member.path("unhealthy"))
                        .filter(text ->
                                server.state() != State.DOWN || HealthFindings.explainsExit(text));
        into.put("name", server.name())
                .put("pid", server.pid().orElse(null))
                .put("apiAddress", server.apiAddress())
                .put("ready", server.ready())
                .put("unhealthy", cause.orElse(null))
                .put("loading", member.path("loading").asBoolean(false))
                .put("state", server.state().label())
                .put("version", server.versions().map(Versions::server).orElse(null));
        if (!server.reason().isEmpty()) {
            into.put("reason", server.reason());
        }
        Optional<Raft> raft = server.raft();
        into.put("raftRole", raft.map(Raft::role).orElse(null))
                .put("term", raft.map(Raft::term).orElse(null))
                .put("appliedIndex", raft.map(Raft::appliedIndex).orElse(null))
                .put("lag", raft.map(Raft::lag).orElse(null))
                .put("revision", raft.map(Raft::revision).orElse(null));
        raft.ifPresent(one -> into.put("full", one.full()));
    }

    /** The runbook for each kind of problem, in the manual of the installation at {@code home}. */
    public List<String> runbooks(Path home) {
        return verdict.problems().stream()
                .map(problem -> home.resolve(problem.runbook()).toString())
                .distinct()
                .toList();
    }
}

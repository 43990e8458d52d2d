package io.trireme.operations.status;

import io.trireme.api.text.TerminalText;
import io.trireme.config.report.Problem;
import io.trireme.config.report.Problem.Severity;
import io.trireme.config.report.ServerReports;
import io.trireme.config.wait.Wait;
import io.trireme.operations.status.ClusterVerdict.Health;
import io.trireme.operations.status.ServerStatus.State;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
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
                status.availability().verdict().orElseGet(() -> withoutVerdict(status));
        Set<String> known =
                status.availability().facts().stream()
                        .flatMap(facts -> facts.servers().stream())
                        .filter(server -> !server.isReady())
                        .map(ClusterFacts.Server::name)
                        .collect(Collectors.toSet());
        Stream<Problem> silent =
                status.servers().stream()
                        .filter(server ->
                                server.state() != State.UP && !known.contains(server.name()))
                        .map(StatusSummary::noResponse);
        return new StatusSummary(status, verdict)
                .withProblems(Stream.concat(verdict.problems().stream(), silent));
    }

    private static ClusterVerdict withoutVerdict(ClusterStatus status) {
        if (status.count(State.UP) > 0) {
            String message =
                    "the cluster's status cannot be read: " + status.availability().failure();
            return new ClusterVerdict(
                    Health.UNKNOWN,
                    "no server has reported on the whole cluster",
                    Optional.empty(),
                    List.of(Problem.warning("status-unavailable", message, RETRY)));
        }
        if (status.count(State.UNKNOWN) > 0) {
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
        var _ =
                Wait.upTo(START_WAIT)
                        .poll(
                                reader::readWithAvailability,
                                status ->
                                        !status.availability().isFirstBackupPending()
                                                && !status.availability().hasStartingServer());
        return Wait.upTo(REPORT_WAIT)
                .poll(() -> of(reader.readWithAvailability()), StatusSummary::isHealthy);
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
                + status.availability().next().map(needs -> "\n" + needs).orElse("");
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
        return root.setAll(status.toJson(now, nodes));
    }

    /** The runbook for each kind of problem, in the manual of the installation at {@code home}. */
    public List<String> runbooks(Path home) {
        return verdict.problems().stream()
                .map(problem -> home.resolve(problem.runbook()).toString())
                .distinct()
                .toList();
    }
}

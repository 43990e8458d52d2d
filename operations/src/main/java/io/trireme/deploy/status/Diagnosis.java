package io.trireme.deploy.status;

import io.trireme.deploy.report.Problem;
import io.trireme.deploy.report.Problem.Severity;
import io.trireme.deploy.report.ServerReports;
import io.trireme.deploy.wait.Wait;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The answer with which {@code trireme status} begins: whether the cluster is healthy, what it
 * survives now, and what to do about each problem.
 *
 * @param problems the errors, and then the warnings
 */
public record Diagnosis(ClusterStatus status, List<Problem> problems) {
    private static final Duration FIRST_BACKUP_WAIT = Duration.ofSeconds(20);
    private static final Duration REPORT_WAIT = Duration.ofSeconds(2);

    /** The first word of the summary. */
    enum Health {
        HEALTHY,
        DEGRADED,
        UNAVAILABLE,
        UNKNOWN
    }

    public Diagnosis {
        problems = problems.stream().sorted(Comparator.comparing(Problem::severity)).toList();
    }

    public static Diagnosis of(ClusterStatus status, Instant now) {
        var problems = new ArrayList<>(new ServerProblems(status, now).all());
        problems.addAll(status.availability().problems());
        return new Diagnosis(status, problems);
    }

    /**
     * Diagnoses a cluster whose servers have just become ready. It waits a bounded time for the
     * first backup, and for the servers' reports of each other, which are slightly behind.
     */
    public static Diagnosis afterStart(StatusReader reader)
            throws IOException, InterruptedException {
        var _ =
                Wait.upTo(FIRST_BACKUP_WAIT)
                        .poll(
                                reader::readWithAvailability,
                                status -> !status.availability().isFirstBackupPending());
        return Wait.upTo(REPORT_WAIT)
                .poll(
                        () -> of(reader.readWithAvailability(), InstantSource.system().instant()),
                        diagnosis -> diagnosis.health() == Health.HEALTHY);
    }

    /** Adapts each problem, such as its command to the way in which the cluster was named. */
    public Diagnosis map(UnaryOperator<Problem> change) {
        return new Diagnosis(status, problems.stream().map(change).toList());
    }

    /** Puts known causes first, and drops the commands for the errors that they may explain. */
    public Diagnosis causedBy(List<Problem> causes) {
        if (causes.isEmpty()) {
            return this;
        }
        var others =
                problems.stream()
                        .filter(one -> !causes.contains(one))
                        .map(one -> one.severity() == Severity.ERROR ? one.withCommand("") : one);
        return new Diagnosis(status, Stream.concat(causes.stream(), others).toList());
    }

    Health health() {
        if (!status.hasQuorum()) {
            return status.isQuorumKnown() ? Health.UNAVAILABLE : Health.UNKNOWN;
        }
        if (problems.stream().anyMatch(problem -> problem.severity() == Severity.ERROR)) {
            return Health.DEGRADED;
        }
        return status.availability().level().isPresent() ? Health.HEALTHY : Health.UNKNOWN;
    }

    /** The first line. */
    public String summary() {
        String answer =
                switch (health()) {
                    case HEALTHY -> "Healthy" + warningCount() + ": " + tolerance();
                    case DEGRADED -> "Degraded: " + tolerance();
                    case UNAVAILABLE ->
                            "Unavailable: the cluster has no quorum, and accepts no writes";
                    case UNKNOWN ->
                            status.hasQuorum()
                                    ? "Unknown: the servers are ready, but none has reported on the whole cluster"
                                    : "Unknown: no leader has responded";
                };
        return "%s. HA level %s."
                .formatted(
                        answer,
                        status.availability()
                                .level()
                                .map(level -> level + " of " + HaLevels.HIGHEST)
                                .orElse("unknown"));
    }

    private String warningCount() {
        return switch (problems.size()) {
            case 0 -> "";
            case 1 -> ", with 1 warning";
            default -> ", with " + problems.size() + " warnings";
        };
    }

    private String tolerance() {
        Availability cluster = status.availability();
        if (cluster.failuresTolerated().isEmpty()) {
            return "the cluster has a quorum";
        }
        int count = cluster.failuresTolerated().get();
        String further = cluster.healthyVoters() < cluster.voters() ? "further " : "";
        return "the cluster survives %s %sserver failure%s"
                .formatted(
                        count == 0 ? "no" : String.valueOf(count), further, count > 1 ? "s" : "");
    }

    /** Each problem on a line, and its command on an indented one. */
    public String problemText() {
        var text = new StringBuilder();
        for (Problem problem : problems) {
            text.append(problem.severity() == Severity.WARNING ? "warning: " : "")
                    .append(problem.message())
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
                                one.command().equals(NodeCounts.RESTART_AGENT)
                                        ? one.withCommand("")
                                        : one)
                        .problemText()
                + summary()
                + status.availability().next().map(needs -> "\n" + needs).orElse("");
    }

    /** The document of {@code status -o json}. */
    public ObjectNode toJson(Instant now, List<LocalNodeStatus> nodes) {
        ObjectNode root =
                ServerReports.JSON
                        .createObjectNode()
                        .put("health", health().name().toLowerCase(Locale.ROOT))
                        .put("summary", summary());
        root.set("problems", ServerReports.JSON.valueToTree(problems));
        return root.setAll(status.toJson(now, nodes));
    }

    /** The runbook for each kind of problem, in the manual of the installation at {@code home}. */
    public List<String> runbooks(Path home) {
        Path page = home.resolve("docs/runbooks/status.md");
        return problems.stream().map(problem -> page + "#" + problem.id()).distinct().toList();
    }
}

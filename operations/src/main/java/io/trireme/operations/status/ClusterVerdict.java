package io.trireme.operations.status;

import io.trireme.config.report.Problem;
import io.trireme.config.report.Problem.Severity;
import io.trireme.config.report.ServerReports;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The one judgement of a cluster: whether it is healthy, what it survives now, and what to do about
 * each problem. A server makes it, and the command and the console show it. Pure.
 *
 * @param health never healthy with an error among the problems
 * @param detail what the cluster survives, or why it does not work
 * @param level the HA level; empty if no server has reported it
 * @param problems the errors, and then the warnings
 */
record ClusterVerdict(
        Health health, String detail, Optional<Integer> level, List<Problem> problems) {
    /** The first word of the summary. */
    enum Health {
        HEALTHY,
        DEGRADED,
        UNAVAILABLE,
        UNKNOWN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    ClusterVerdict {
        problems = problems.stream().sorted(Comparator.comparing(Problem::severity)).toList();
        if (health == Health.HEALTHY
                && problems.stream().anyMatch(one -> one.severity() == Severity.ERROR)) {
            health = Health.DEGRADED;
        }
    }

    /**
     * @param others the problems beyond those of the quorum, the servers and the leaders
     */
    static ClusterVerdict judge(ClusterFacts cluster, int level, List<Problem> others) {
        List<Problem> problems =
                Stream.concat(new ServerProblems(cluster).all().stream(), others.stream()).toList();
        if (cluster.quorum().available()) {
            return new ClusterVerdict(
                    Health.HEALTHY, tolerance(cluster.quorum()), Optional.of(level), problems);
        }
        if (cluster.mayBeCutOff()) {
            String detail =
                    cluster.server()
                            + " has no quorum, and cannot tell whether the other servers have one";
            return new ClusterVerdict(Health.UNKNOWN, detail, Optional.of(level), problems);
        }
        return new ClusterVerdict(
                Health.UNAVAILABLE,
                "the cluster has no quorum, and accepts no writes",
                Optional.of(level),
                problems);
    }

    /**
     * Reads the verdict in a server's document. A server of 0.4.0 sends only the facts, which are
     * judged as this build's server would judge them.
     */
    static ClusterVerdict read(JsonNode cluster) {
        List<Problem> problems =
                cluster.path("problems")
                        .valueStream()
                        .map(one -> ReportExchange.fromTree(one, Problem.class))
                        .toList();
        int level = cluster.requiredAt("/level/reached").asInt();
        if (!cluster.has("verdict")) {
            return judge(ReportExchange.fromTree(cluster, ClusterFacts.class), level, problems);
        }
        String health = cluster.requiredAt("/verdict/health").asString();
        return new ClusterVerdict(
                Stream.of(Health.values())
                        .filter(one -> one.label().equals(health))
                        .findFirst()
                        .orElse(Health.UNKNOWN),
                cluster.requiredAt("/verdict/detail").asString(),
                Optional.of(level),
                problems);
    }

    private static String tolerance(ClusterFacts.Quorum quorum) {
        int count = quorum.failuresTolerated();
        return "the cluster survives %s %sserver failure%s"
                .formatted(
                        count == 0 ? "no" : String.valueOf(count),
                        quorum.healthy() < quorum.voters() ? "further " : "",
                        count > 1 ? "s" : "");
    }

    ClusterVerdict withProblems(List<Problem> replacement) {
        return new ClusterVerdict(health, detail, level, replacement);
    }

    String title() {
        return switch (health) {
            case HEALTHY ->
                    switch (problems.size()) {
                        case 0 -> "Healthy";
                        case 1 -> "Healthy, with 1 warning";
                        default -> "Healthy, with " + problems.size() + " warnings";
                    };
            case DEGRADED -> "Degraded";
            case UNAVAILABLE -> "Unavailable";
            case UNKNOWN -> "Unknown";
        };
    }

    /** The first line of {@code trireme status}. */
    String summary() {
        return "%s: %s. HA level %s."
                .formatted(
                        title(),
                        detail,
                        level.map(one -> one + " of " + HaLevels.HIGHEST).orElse("unknown"));
    }

    /** Sets the fields of {@code /trireme/v1/cluster}. */
    void putInto(ObjectNode cluster) {
        cluster.putObject("verdict")
                .put("health", health.label())
                .put("title", title())
                .put("detail", detail)
                .put("summary", summary());
        putProblemsInto(cluster);
    }

    void putProblemsInto(ObjectNode document) {
        document.set("problems", ServerReports.JSON.valueToTree(problems));
        problems.stream().map(Problem::text).forEach(document.putArray("warnings")::add);
    }
}

package io.trireme.operations.status;

import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;

import tools.jackson.databind.node.ObjectNode;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The warnings about limits that a growing cluster is about to reach. */
public record Capacity(Supplier<Report> own) implements StatusSource {
    private static final int WARNING_PERCENT = 80;
    private static final String RAISE_HEAP = "raise TRIREME_HEAP_MAX on all servers";

    /**
     * @param limit 0 if there is none
     */
    public record Use(long used, long limit) {
        long percent() {
            return limit == 0 ? 0 : Math.ceilDiv(100 * used, limit);
        }
    }

    /**
     * One server's use of its limits, as a part of its {@link ServerReport}.
     *
     * @param files the connections, and the open files that they may take
     */
    public record Report(
            Use nodeWatches,
            Use otherWatches,
            Use connections,
            Use files,
            Use objectBytes,
            Use podRanges) {}

    @Override
    public void addToReport(ObjectNode report) {
        report.set("capacity", ReportExchange.toTree(own.get()));
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return Stream.of(
                        findHigh(onQuorum(servers, "nodeWatches"))
                                .map(use -> watches("nodes", use)),
                        findHigh(onQuorum(servers, "otherWatches"))
                                .map(use -> watches("clients other than nodes", use)),
                        findHigh(onQuorum(servers, "connections")).map(Capacity::connections),
                        findHigh(onQuorum(servers, "files")).map(Capacity::files),
                        findHigh(read(servers, "objectBytes")).map(Capacity::memory),
                        findHigh(read(servers, "podRanges")).map(Capacity::podRange))
                .flatMap(Optional::stream)
                .toList();
    }

    private static List<Use> read(ServerReports servers, String field) {
        return List.copyOf(servers.read("/capacity/" + field, Use.class).values());
    }

    /** Each server's use if only a quorum were left to share all clients. */
    private static List<Use> onQuorum(ServerReports servers, String field) {
        List<Use> uses = read(servers, field);
        long share = uses.stream().mapToLong(Use::used).sum() / (servers.voters() / 2 + 1);
        return uses.stream().map(use -> new Use(Math.max(use.used(), share), use.limit())).toList();
    }

    private static Optional<Use> findHigh(List<Use> uses) {
        return uses.stream()
                .filter(use -> use.percent() > WARNING_PERCENT)
                .max(Comparator.comparingLong(Use::percent));
    }

    private static String need(Use use, String things) {
        return "a server needs %d of its %d %s, now or after the loss of others"
                .formatted(use.used(), use.limit(), things);
    }

    private static Problem watches(String clients, Use use) {
        return Problem.warning(
                "watches-nearly-full", need(use, "watches for " + clients) + "; " + RAISE_HEAP, "");
    }

    private static Problem connections(Use use) {
        return Problem.warning(
                "connections-nearly-full",
                need(use, "connections"),
                "trireme config set api-connections-max=" + 2 * use.used());
    }

    private static Problem files(Use use) {
        return Problem.warning(
                "files-nearly-full",
                need(use, "open files for connections") + "; raise LimitNOFILE on all servers",
                "");
    }

    private static Problem memory(Use use) {
        return Problem.warning(
                "memory-nearly-full",
                "objects use %d %% of their share of a server's heap; delete objects, or %s"
                        .formatted(use.percent(), RAISE_HEAP),
                "");
    }

    private static Problem podRange(Use use) {
        return Problem.warning(
                "pod-range-nearly-full",
                "the cluster has %d Nodes, and cluster-cidr has pod addresses for %d"
                        .formatted(use.used(), use.limit()),
                "");
    }
}

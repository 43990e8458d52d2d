package io.trireme.benchmarks.etcd;

import io.trireme.benchmarks.load.Medians;
import io.trireme.benchmarks.load.PhaseResult;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The results of all runs of both, and the table of them. */
final class Comparison {
    private static final String HEADER =
            """
            | what | clients | etcd | Trireme | ratio | etcd p50, p99 | Trireme p50, p99 | goal | met |
            |---|---|---|---|---|---|---|---|---|
            """;

    private final Map<SystemUnderTest, Map<Phase, List<PhaseResult>>> results =
            new EnumMap<>(SystemUnderTest.class);

    void add(SystemUnderTest contender, Phase phase, PhaseResult result) {
        results.computeIfAbsent(contender, _ -> new EnumMap<>(Phase.class))
                .computeIfAbsent(phase, _ -> new ArrayList<>())
                .add(result);
    }

    boolean allMet() {
        return phases().stream()
                .allMatch(one ->
                        one.met(of(SystemUnderTest.ETCD, one), of(SystemUnderTest.TRIREME, one)));
    }

    /** In which both were measured. */
    private Set<Phase> phases() {
        var phases = EnumSet.allOf(Phase.class);
        for (SystemUnderTest contender : SystemUnderTest.values()) {
            phases.retainAll(results.getOrDefault(contender, Map.of()).keySet());
        }
        return phases;
    }

    /** In Markdown: medians of the runs, and below it each run's throughput. */
    String table() {
        var table = new StringBuilder(HEADER);
        for (Phase phase : phases()) {
            table.append(row(phase)).append('\n');
        }
        if (phases().contains(Phase.KUBERNETES)) {
            table.append(watchRow()).append('\n');
        }
        table.append("\nEach run, calls a second; in brackets, failed calls:\n\n");
        for (Phase phase : phases()) {
            for (SystemUnderTest contender : SystemUnderTest.values()) {
                table.append(
                        "- %s, %d clients, %s: %s%n"
                                .formatted(
                                        phase.title,
                                        phase.clients,
                                        contender.title,
                                        raw(of(contender, phase))));
            }
        }
        return table.toString();
    }

    private String row(Phase phase) {
        List<PhaseResult> etcd = of(SystemUnderTest.ETCD, phase);
        List<PhaseResult> trireme = of(SystemUnderTest.TRIREME, phase);
        double before = Medians.of(etcd, PhaseResult::perSecond);
        double after = Medians.of(trireme, PhaseResult::perSecond);
        return String.format(
                Locale.ROOT,
                "| %s | %d | %,.0f/s | %,.0f/s | %.2f× | %s | %s | %s | %s |",
                phase.title,
                phase.clients,
                before,
                after,
                after / before,
                percentiles(etcd),
                percentiles(trireme),
                phase.goal(),
                phase.met(etcd, trireme) ? "yes" : "**no**");
    }

    private String watchRow() {
        ToDoubleFunction<PhaseResult> watch = one -> one.watchP99Millis().orElseThrow();
        double etcd = Medians.of(of(SystemUnderTest.ETCD, Phase.KUBERNETES), watch);
        double trireme = Medians.of(of(SystemUnderTest.TRIREME, Phase.KUBERNETES), watch);
        return String.format(
                Locale.ROOT,
                "| watch delivery after the write's answer, p99, in the same runs | %d"
                        + " | %.1f ms | %.1f ms | %.2f× | | | < %.0f ms | %s |",
                Phase.KUBERNETES.clients,
                etcd,
                trireme,
                trireme / etcd,
                Phase.WATCH_P99_MILLIS_MAX,
                trireme < Phase.WATCH_P99_MILLIS_MAX ? "yes" : "**no**");
    }

    private static String percentiles(List<PhaseResult> results) {
        return String.format(
                Locale.ROOT,
                "%.1f, %.1f ms",
                Medians.of(results, PhaseResult::p50Millis),
                Medians.of(results, PhaseResult::p99Millis));
    }

    private static String raw(List<PhaseResult> results) {
        return results.stream()
                .map(one ->
                        String.format(Locale.ROOT, "%.0f", one.perSecond())
                                + (one.errors() == 0 ? "" : " (" + one.errors() + ")"))
                .collect(Collectors.joining(", "));
    }

    private List<PhaseResult> of(SystemUnderTest contender, Phase phase) {
        return results.get(contender).get(phase);
    }
}

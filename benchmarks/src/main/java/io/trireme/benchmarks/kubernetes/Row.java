package io.trireme.benchmarks.kubernetes;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A line of the comparison, and how many times better than Kubernetes Trireme should be. */
enum Row {
    CONFIGMAP(Unit.PER_SECOND, 4),
    POD(Unit.PER_SECOND, 4),
    GET(Unit.PER_SECOND, 8),
    LIST(Unit.MILLISECONDS, 10),
    WATCH(Unit.MILLISECONDS, 5),
    SCHEDULE(Unit.SECONDS, 5),
    PUT_1(Unit.PER_SECOND, 1),
    PUT_64(Unit.PER_SECOND, 2),
    PUT_1000(Unit.PER_SECOND, 2),
    RANGE(Unit.PER_SECOND, 4),
    /** Its ratio is Trireme's share of the peer's memory, and its goal is an upper limit. */
    MEMORY(Unit.MEBIBYTES, 0.5);

    enum Unit {
        PER_SECOND("/s"),
        MILLISECONDS(" ms"),
        SECONDS(" s"),
        MEBIBYTES(" MiB");

        final String suffix;

        Unit(String suffix) {
            this.suffix = suffix;
        }
    }

    final Unit unit;
    final double goal;

    Row(Unit unit, double goal) {
        this.unit = unit;
        this.goal = goal;
    }

    /** Rows that need thousands of objects come late, because creating those warms a JVM. */
    static List<Row> inMeasuringOrder(Set<Row> rows) {
        var late = EnumSet.of(LIST, SCHEDULE, MEMORY);
        return rows.stream().sorted().sorted(Comparator.comparing(late::contains)).toList();
    }

    boolean addsObjects() {
        return this == CONFIGMAP || this == POD || this == SCHEDULE;
    }

    String title(Sizes sizes) {
        return switch (this) {
            case CONFIGMAP -> "create a 1 KiB ConfigMap, 64 clients";
            case POD -> "create a pod, 64 clients";
            case GET -> "GET a pod, 64 clients";
            case LIST ->
                    String.format(Locale.ROOT, "LIST %,d pods as JSON, median", sizes.listed());
            case WATCH ->
                    String.format(
                            Locale.ROOT,
                            "%,d watchers, 100 changes a second, p99",
                            sizes.watchers());
            case SCHEDULE ->
                    String.format(
                            Locale.ROOT,
                            "%,d pods created and bound on %,d nodes",
                            sizes.scheduled(),
                            sizes.nodes());
            case PUT_1 -> "etcd puts, 1 client";
            case PUT_64 -> "etcd puts, 64 clients";
            case PUT_1000 -> "etcd puts, 1,000 clients";
            case RANGE -> "linearizable ranges, 1,000 clients";
            case MEMORY -> "resident memory after this load";
        };
    }

    double ratio(double trireme, double kubernetes) {
        return switch (unit) {
            case PER_SECOND, MEBIBYTES -> trireme / kubernetes;
            case MILLISECONDS, SECONDS -> kubernetes / trireme;
        };
    }

    boolean isMetBy(double ratio) {
        return this == MEMORY ? ratio <= goal : ratio >= goal;
    }
}

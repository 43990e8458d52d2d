package io.trireme.benchmarks.kubernetes;

import java.util.Locale;
import java.util.OptionalDouble;

/** A line of the comparison, and how many times better than Kubernetes Trireme should be. */
enum Row {
    CONFIGMAP_PROTOBUF(Unit.PER_SECOND, 8),
    POD_PROTOBUF(Unit.PER_SECOND, 5),
    GET_PROTOBUF(Unit.PER_SECOND, 10),
    LIST_PROTOBUF(Unit.MILLISECONDS, 10),
    WATCH_PROTOBUF(Unit.MILLISECONDS, 10),
    NODES(Unit.PER_SECOND, 2),
    SCHEDULE(Unit.PER_SECOND, 6),
    DROPPED_EVENTS(Unit.PERCENT),

    PUT_1(Unit.PER_SECOND, 1),
    PUT_64(Unit.PER_SECOND, 2),
    PUT_1000(Unit.PER_SECOND, 2),
    RANGE(Unit.PER_SECOND, 4),
    /** Its ratio is Trireme's share of the peer's memory, and its goal is an upper limit. */
    MEMORY(Unit.MEBIBYTES, 0.5),
    OBJECTS(Unit.COUNT);

    enum Unit {
        PER_SECOND("/s"),
        MILLISECONDS(" ms"),
        PERCENT(" %"),
        COUNT(""),
        MEBIBYTES(" MiB");

        final String suffix;

        Unit(String suffix) {
            this.suffix = suffix;
        }
    }

    final Unit unit;

    /** Empty for a row that has no ratio. */
    final OptionalDouble goal;

    Row(Unit unit, double goal) {
        this.unit = unit;
        this.goal = OptionalDouble.of(goal);
    }

    Row(Unit unit) {
        this.unit = unit;
        this.goal = OptionalDouble.empty();
    }

    /** Whether it has a meaning only in a cluster's first round. */
    boolean isMeasuredOnce() {
        return this == NODES;
    }

    String title(Sizes sizes) {
        return switch (this) {
            case CONFIGMAP_PROTOBUF -> "create a 1 KiB ConfigMap, 64 clients";
            case POD_PROTOBUF -> "create a pod, 64 clients";
            case GET_PROTOBUF -> "GET a pod, 64 clients";
            case LIST_PROTOBUF ->
                    String.format(Locale.ROOT, "LIST %,d pods, median", sizes.listed());
            case WATCH_PROTOBUF ->
                    String.format(
                            Locale.ROOT,
                            "%,d watchers, 100 changes a second, p99",
                            sizes.watchers());
            case NODES -> String.format(Locale.ROOT, "create the first %,d Nodes", sizes.nodes());
            case SCHEDULE -> "create and bind pods on them";
            case DROPPED_EVENTS -> "bindings whose Event was dropped";
            case OBJECTS -> "pods and ConfigMaps held by then";
            case PUT_1 -> "etcd puts, 1 client";
            case PUT_64 -> "etcd puts, 64 clients";
            case PUT_1000 -> "etcd puts, 1,000 clients";
            case RANGE -> "linearizable ranges, 1,000 clients";
            case MEMORY -> "resident memory after this load";
        };
    }

    double ratio(double trireme, double kubernetes) {
        return unit == Unit.MILLISECONDS ? kubernetes / trireme : trireme / kubernetes;
    }

    boolean isMetBy(double ratio) {
        return this == MEMORY ? ratio <= goal.orElseThrow() : ratio >= goal.orElseThrow();
    }
}

package io.trireme.benchmarks.kubernetes;

import java.util.Locale;
import java.util.OptionalDouble;

/** A line of the comparison, and how many times better than Kubernetes Trireme should be. */
enum Row {
    CONTROLLERS(Unit.SECONDS, 1),
    IDLE_CPU(Unit.PERCENT, 0.8),
    IDLE_MEMORY(Unit.MEBIBYTES),
    IDLE_WRITES(Unit.MEBIBYTES),

    FIRST_PUT_64(Unit.PER_SECOND, 1),
    PUT_1(Unit.PER_SECOND, 2),
    PUT_64(Unit.PER_SECOND, 2),
    PUT_1000(Unit.PER_SECOND, 3),
    RANGE(Unit.PER_SECOND, 4),

    CONFIGMAP_PROTOBUF(Unit.PER_SECOND, 8),
    POD_PROTOBUF(Unit.PER_SECOND, 5),
    GET_PROTOBUF(Unit.PER_SECOND, 10),
    LIST_PROTOBUF(Unit.MILLISECONDS, 10),
    WATCH_PROTOBUF(Unit.MILLISECONDS, 10),
    NODES(Unit.PER_SECOND, 2),
    SCHEDULE(Unit.PER_SECOND, 4),
    DROPPED_EVENTS(Unit.PERCENT),
    MEMORY(Unit.MEBIBYTES, 0.5),
    OBJECTS(Unit.COUNT);

    enum Unit {
        PER_SECOND("/s"),
        SECONDS(" s"),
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

    /** Whether it needs a control plane that has had no load, and runs alone. */
    boolean isMeasuredAlone() {
        return compareTo(FIRST_PUT_64) < 0;
    }

    /** Whether it has a meaning only in a cluster's first round. */
    boolean isMeasuredOnce() {
        return isMeasuredAlone() || this == FIRST_PUT_64 || this == NODES;
    }

    /** Whether its ratio is Trireme's share of the peer's cost, and its goal an upper limit. */
    boolean isCost() {
        return isMeasuredAlone() || this == MEMORY;
    }

    String title(Sizes sizes) {
        return switch (this) {
            case CONTROLLERS -> "time until a new cluster's controllers work";
            case IDLE_CPU -> "idle CPU, of one core";
            case IDLE_MEMORY -> "idle resident memory";
            case IDLE_WRITES -> "idle disk writes in a day";
            case FIRST_PUT_64 -> "etcd puts, 64 clients, as the very first load";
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
        return isCost() ? ratio <= goal.orElseThrow() : ratio >= goal.orElseThrow();
    }
}

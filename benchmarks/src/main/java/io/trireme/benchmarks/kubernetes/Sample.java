package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.load.Markdown;

import java.util.Locale;
import java.util.Optional;

/**
 * One measurement of one side.
 *
 * @param value in the row's unit
 * @param cost empty for a row without load
 */
record Sample(double value, Optional<Cost> cost) {
    /**
     * The use of the machine during a load.
     *
     * @param cpuMillis of the measured servers, for each operation
     * @param switches context switches of the measured servers, for each operation
     * @param clientCores the CPU time of the client, divided by the elapsed time
     * @param idleCores the same for the control plane without load
     */
    record Cost(double cpuMillis, double switches, double clientCores, double idleCores) {
        String describe() {
            return String.format(
                    Locale.ROOT,
                    "; an operation: %s ms of CPU, %s context switches; cores: client %.2f, idle side %.2f",
                    Markdown.number(cpuMillis),
                    Markdown.number(switches),
                    clientCores,
                    idleCores);
        }
    }

    String describe(Row row) {
        return Markdown.number(value) + row.unit.suffix + cost.map(Cost::describe).orElse("");
    }
}

package io.trireme.metrics.usage;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The readings in one response of a kubelet's {@code /metrics/resource}. */
public final class Scrape {
    /** Far more than any node runs; it bounds the memory that one kubelet can occupy. */
    static final int CONTAINERS_MAX = 4096;

    private static final int NAME_LENGTH_MAX = 253;
    private static final String NODE_CPU = "node_cpu_usage_seconds_total";
    private static final String NODE_MEMORY = "node_memory_working_set_bytes";
    private static final String CPU = "container_cpu_usage_seconds_total";
    private static final String MEMORY = "container_memory_working_set_bytes";
    private static final String START = "container_start_time_seconds";

    /** The samples of a node or container. */
    static final class Samples {
        private double startSeconds;
        private long timeMillis;
        private double cpuSeconds = Double.NaN;
        private double memoryBytes = Double.NaN;

        private void add(String name, SampleLine sample) {
            switch (name) {
                case NODE_CPU, CPU -> {
                    cpuSeconds = sample.value();
                    timeMillis = sample.timeMillis();
                }
                case NODE_MEMORY, MEMORY -> memoryBytes = sample.value();
                default -> startSeconds = sample.value();
            }
        }

        /** Empty if a sample is missing or impossible. */
        Optional<Reading> findReading() {
            if (!isAmount(cpuSeconds) || !isAmount(memoryBytes) || !isTime((double) timeMillis)) {
                return Optional.empty();
            }
            long startMillis = isTime(startSeconds * 1000) ? (long) (startSeconds * 1000) : 0;
            return Optional.of(
                    new Reading(startMillis, timeMillis, cpuSeconds, (long) memoryBytes));
        }

        private static boolean isAmount(double value) {
            return value >= 0 && value < 0x1p56;
        }

        /** Clients cannot parse a time after the year 9999. */
        private static boolean isTime(double millis) {
            return millis > 0 && millis < 2.5e14;
        }
    }

    final Samples node = new Samples();

    /** By pod, then by container name. */
    final Map<PodName, Map<String, Samples>> pods = new HashMap<>();

    private int containers;

    private Scrape() {}

    /**
     * @throws IllegalArgumentException if the text is not what a kubelet sends
     */
    public static Scrape parse(String text) {
        var scrape = new Scrape();
        int number = 0;
        for (var lines = text.lines().iterator(); lines.hasNext(); ) {
            number++;
            try {
                scrape.add(lines.next());
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("line " + number + ": not a number", e);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
            }
        }
        if (scrape.pods.isEmpty() && scrape.node.findReading().isEmpty()) {
            throw new IllegalArgumentException("the response has no resource metrics");
        }
        return scrape;
    }

    private void add(String line) {
        String name = SampleLine.name(line);
        switch (name) {
            case NODE_CPU, NODE_MEMORY -> node.add(name, SampleLine.parse(line));
            case CPU, MEMORY, START -> {
                var sample = SampleLine.parse(line);
                container(sample.labels()).add(name, sample);
            }
            default -> {}
        }
    }

    private Samples container(Map<String, String> labels) {
        var pod = new PodName(requireName(labels, "namespace"), requireName(labels, "pod"));
        return pods.computeIfAbsent(pod, _ -> new HashMap<>())
                .computeIfAbsent(requireName(labels, "container"), _ -> newContainer());
    }

    private Samples newContainer() {
        containers++;
        if (containers > CONTAINERS_MAX) {
            throw new IllegalArgumentException("more than " + CONTAINERS_MAX + " containers");
        }
        return new Samples();
    }

    private static String requireName(Map<String, String> labels, String label) {
        String name = labels.getOrDefault(label, "");
        if (name.isEmpty() || name.length() > NAME_LENGTH_MAX) {
            throw new IllegalArgumentException("the label " + label + " is missing or too long");
        }
        return name;
    }
}

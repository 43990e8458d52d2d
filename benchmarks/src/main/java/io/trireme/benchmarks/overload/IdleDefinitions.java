package io.trireme.benchmarks.overload;

import io.trireme.chaostests.overload.Inputs;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The CPU time of one server that has many CRDs and no client. */
final class IdleDefinitions {
    private IdleDefinitions() {}

    static List<Figure> measure(int count, Duration settle, Duration window) throws Exception {
        try (var servers = Servers.up(1)) {
            try (var admin = servers.admin()) {
                Inputs.createDefinitions(admin, count);
            }
            Thread.sleep(settle);
            var server = servers.first();
            var before = cpuTime(server);
            long start = System.nanoTime();
            Thread.sleep(window);
            double percent =
                    100.0 * cpuTime(server).minus(before).toNanos() / (System.nanoTime() - start);
            return List.of(
                    new Figure(
                            "an idle server with " + count + " CRDs",
                            "< 2 % of a core",
                            String.format(Locale.ROOT, "%.1f %%", percent),
                            percent < 2));
        }
    }

    private static Duration cpuTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }
}

package io.trireme.benchmarks.overload;

import io.trireme.benchmarks.api.ServerVm;
import io.trireme.chaostests.overload.Inputs;

import java.util.List;
import java.util.Locale;

/** One server's start time and live heap with N and with 10 N objects of 1 KiB. */
final class Growth {
    private static final int WRITERS = 64;
    private static final double GOAL = 12;

    private record Start(int objects, double seconds, double heapMib) {}

    private Growth() {}

    static List<Figure> measure(int objects) throws Exception {
        try (var servers = Servers.up(1)) {
            var few = addAndRestart(servers, 0, objects);
            var many = addAndRestart(servers, few.objects(), 9 * objects);
            String sizes =
                    String.format(
                            Locale.ROOT,
                            " with %,d and %,d objects",
                            few.objects(),
                            many.objects());
            return List.of(
                    compare("start time" + sizes, "s", few.seconds(), many.seconds()),
                    compare("live heap" + sizes, "MiB", few.heapMib(), many.heapMib()));
        }
    }

    private static Start addAndRestart(Servers servers, int present, int added) throws Exception {
        Fill fill;
        try (var admin = servers.admin()) {
            String maps = Inputs.core("default", "configmaps");
            fill = Fill.run(admin, maps, Inputs.smallConfigMap(), WRITERS, added);
        }
        double seconds = servers.restart();
        try (var vm = ServerVm.of(servers.first())) {
            return new Start(present + fill.stored(), seconds, vm.liveHeapBytes() / 1048576.0);
        }
    }

    private static Figure compare(String what, String unit, double few, double many) {
        return new Figure(
                what,
                "at most 12 times",
                String.format(
                        Locale.ROOT, "%.1f and %.1f %s: %.1f times", few, many, unit, many / few),
                many <= GOAL * few);
    }
}

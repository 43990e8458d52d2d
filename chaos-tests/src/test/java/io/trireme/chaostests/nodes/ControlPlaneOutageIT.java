package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** All servers are away for ten minutes, or for {@code -Dnodes.outage.seconds}. */
@Tag("chaos")
@ExtendWith(SharedNodes.class)
@Tag("root")
final class ControlPlaneOutageIT {
    private static final Duration OUTAGE =
            Duration.ofSeconds(Long.getLong("nodes.outage.seconds", 600));

    @Test
    void podsConnectionsAndNamesOutliveTheControlPlane(RealNodes nodes, TestNamespace namespace)
            throws Exception {
        namespace.createExample();
        // The receiver accepts one connection only, so the numbers stop if that breaks.
        namespace.run("receiver", "node-2", "sleep 86400 | nc -l -p 9000 >/out/numbers");
        namespace.kubectl("expose", "pod/receiver", "--port=9000");
        namespace.run(
                "sender",
                "node-1",
                "until nc receiver 9000 -e sh -c 'i=0; while :; do i=$(expr $i + 1); echo $i; sleep 1; done'; do sleep 1; done");
        await().until(() -> !namespace.lines("node-2", "numbers").isEmpty());
        var load = SteadyLoad.start(namespace, "node-3");
        var before = containers(nodes, namespace);

        for (String server : nodes.cluster().servers()) {
            nodes.cluster().kill(server);
        }
        await().during(OUTAGE)
                .atMost(OUTAGE.plus(TestNamespace.LIMIT))
                .until(() -> {
                    load.requireNoLoss();
                    return true;
                });
        nodes.cluster().restart();
        try (var other = TestNamespace.create(nodes)) {
            RealNodes.NAMES.forEach(node -> other.run(node, node, "sleep 3600"));
            RealNodes.NAMES.forEach(other::awaitReady);
        }

        load.requireNoLoss();
        assertEquals(before, containers(nodes, namespace));
        int received = namespace.lines("node-2", "numbers").size();
        var numbers =
                await().until(
                                () -> namespace.lines("node-2", "numbers"),
                                lines -> lines.size() > received);
        assertEquals(
                IntStream.rangeClosed(1, numbers.size()).mapToObj(String::valueOf).toList(),
                numbers);
    }

    private static List<List<String>> containers(RealNodes nodes, TestNamespace namespace)
            throws Exception {
        var all = new ArrayList<List<String>>();
        for (String node : RealNodes.NAMES) {
            all.add(nodes.containers(node, namespace.name()));
        }
        return all;
    }
}

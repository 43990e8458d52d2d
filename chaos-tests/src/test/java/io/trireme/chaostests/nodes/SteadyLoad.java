package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;

/**
 * A pod that calls the example's Service by name about twenty times a second, each time on a new
 * connection and without a retry. It records each response or error in a file on its node.
 */
record SteadyLoad(TestNamespace namespace, String node) {
    private static final String RESPONSE = "hello from web-";
    private static final int PROGRESS = 20;

    /** Counts from the first success, since the node may not know the new Service yet. */
    static SteadyLoad start(TestNamespace namespace, String node) throws IOException {
        namespace.run(
                "load-" + node,
                node,
                """
                until wget -qO- http://web; do sleep 0.2; done
                while :; do wget -qO- http://web || echo "failed at $(date)"; sleep 0.05; done >/out/load 2>&1
                """);
        var load = new SteadyLoad(namespace, node);
        load.requireNoLoss();
        return load;
    }

    /** Waits for more requests, which shows that none hangs, and fails if any has failed. */
    void requireNoLoss() throws IOException {
        int before = results().size();
        await().until(() -> results().size() >= before + PROGRESS);
        assertEquals(
                List.of(),
                results().stream().filter(line -> !line.startsWith(RESPONSE)).toList(),
                "failures on " + node);
    }

    String lastResponder() throws IOException {
        return results().getLast().substring("hello from ".length());
    }

    private List<String> results() throws IOException {
        return namespace.lines(node, "load");
    }
}

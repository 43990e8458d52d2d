package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.RunningCommand;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A client outside the cluster that requests a page from each node in turn without end, and never
 * retries.
 */
record NodePortProbe(String page, RunningCommand client) implements AutoCloseable {
    private static final String LOOP =
            """
            while sleep 0.2; do
                for url; do echo "$(date +%T) $url $(curl --noproxy '*' -sS --max-time 5 "$url" 2>&1)"; done
            done\
            """;

    static NodePortProbe start(SystemdMachines machines, List<String> nodes, int port, String page)
            throws IOException {
        var urls = nodes.stream().map(node -> SystemdMachines.address(node) + ":" + port);
        return new NodePortProbe(
                page,
                machines.startOnLan(
                        Stream.concat(Stream.of("sh", "-c", LOOP, "probe"), urls)
                                .toArray(String[]::new)));
    }

    /** Waits for a few more requests, and fails unless every request has got the page. */
    @Override
    public void close() {
        try (client) {
            int wanted = client.lines().size() + 10;
            List<String> answers = await().until(client::lines, lines -> lines.size() >= wanted);
            var failures = answers.stream().filter(line -> !line.endsWith(" " + page)).toList();
            System.out.printf("%d requests, %d failed%n", answers.size(), failures.size());
            assertEquals(List.of(), failures);
        }
    }
}

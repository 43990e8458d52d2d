package io.trireme.protection.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;

final class HistoryClientTest {
    /** A plan as release 0.4.0 sends it, with one of its steps. */
    private static String firstPage(int total) {
        return """
        {"target":"t","revision":5,"time":"2026-03-01T14:30:07Z","notes":[],"total":%d,"left":[],"complete":true,
         "steps":[{"resource":"secrets","namespace":"a","name":"s","path":"/s","object":{"type":"x"},"ownerPaths":{},"dataLost":false,"note":""}]}\
        """
                .formatted(total);
    }

    private static HistoryClient clientOf(int total) {
        var server = new FakeLines();
        server.write(firstPage(total).getBytes(UTF_8));
        return new HistoryClient(server);
    }

    @Test
    void planOfThePreviousReleaseIsRead() throws Exception {
        try (var client = clientOf(1)) {
            UndeletePlan plan = client.plan("secret", "a", "s", 0);

            assertEquals("x", plan.steps().getFirst().object().path("type").asString());
            assertEquals(Map.of(), plan.namespaceUids());
        }
    }

    @Test
    void planThatEndsEarlyIsNotUsed() throws IOException {
        try (var client = clientOf(2)) {
            var failed = assertThrows(IOException.class, () -> client.plan("secret", "a", "s", 0));

            assertTrue(failed.getMessage().contains("1 of the plan's 2"), failed::toString);
        }
    }
}

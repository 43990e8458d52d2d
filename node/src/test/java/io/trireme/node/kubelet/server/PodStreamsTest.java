package io.trireme.node.kubelet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class PodStreamsTest {
    private final PodStreams streams = new PodStreams();

    private List<Runnable> admit(Endpoint endpoint, int requests) {
        var admitted = new ArrayList<Runnable>();
        for (int i = 0; i < requests; i++) {
            try {
                admitted.add(streams.admit(endpoint, "/any/ns/pod-" + i % 110 + "/main"));
            } catch (ApiStatusException e) {
                assertEquals(429, e.status().code());
            }
        }
        return admitted;
    }

    @Test
    void allPodsTogetherLeaveTheServerToMetricsAndGiveTheirStreamsBack() {
        List<Runnable> open = admit(Endpoint.EXEC, 8960);

        assertEquals(896, open.size());
        assertEquals(1, admit(Endpoint.METRICS, 1).size());
        open.forEach(Runnable::run);
        assertEquals(896, admit(Endpoint.CONTAINER_LOGS, 8960).size());
    }
}

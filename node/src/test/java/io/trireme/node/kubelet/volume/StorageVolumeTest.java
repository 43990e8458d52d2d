package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.FencedPods;
import io.trireme.common.loop.Backoff;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

final class StorageVolumeTest {
    @Test
    void mountOfAFencedPodBacksOffOnlyAfterAMinute() {
        Pod pod = FakeNode.pod("a", "");
        assertEquals(List.of(500L, 1000L, 2000L, 4000L), delayMillis(pod));

        pod.getMetadata().getAnnotations().put(FencedPods.ANNOTATION, FencedPods.FENCED);
        assertEquals(List.of(500L, 500L, 500L, 1000L), delayMillis(pod));
    }

    private static List<Long> delayMillis(Pod pod) {
        var backoff = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(30));
        return Stream.of(0, 59, 60, 61)
                .map(seconds ->
                        StorageVolume.retryDelay(pod, Duration.ofSeconds(seconds), backoff)
                                .toMillis())
                .toList();
    }
}

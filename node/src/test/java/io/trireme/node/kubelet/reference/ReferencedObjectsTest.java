package io.trireme.node.kubelet.reference;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.json.StatusReader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

final class ReferencedObjectsTest {
    private static final String NAMES_A = "`volumes`:[{`name`:`v`,`configMap`:{`name`:`a`}}]";

    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        node.close();
    }

    private Optional<String> valueOfA() throws InterruptedException {
        return node.objects.findConfigMap("ns", "a").map(found -> found.getData().get("k"));
    }

    private List<String> requests(String part) {
        return node.server.calls().stream()
                .map(ApiCall::pathAndQuery)
                .filter(path -> path.contains(part))
                .toList();
    }

    @Test
    void everyPlaceThatNamesAnObjectIsFound() {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `imagePullSecrets`:[{`name`:`pull`},{}],
                        `volumes`:[{`configMap`:{`name`:`c1`}},{`secret`:{`secretName`:`s1`}},
                          {`projected`:{`sources`:[{`configMap`:{`name`:`c2`}},{`secret`:{`name`:`s2`}}]}}],
                        `initContainers`:[{`envFrom`:[{`configMapRef`:{`name`:`c3`}},{`secretRef`:{`name`:`s3`}}]}],
                        `containers`:[{`env`:[{`valueFrom`:{`configMapKeyRef`:{`name`:`c4`}}},{`value`:`x`}]}],
                        `ephemeralContainers`:[{`env`:[{`valueFrom`:{`secretKeyRef`:{`name`:`s4`}}}]}]
                        """);

        assertEquals(
                "[Secret ns/pull, ConfigMap ns/c1, Secret ns/s1, ConfigMap ns/c2, Secret ns/s2, ConfigMap ns/c3, Secret ns/s3, ConfigMap ns/c4, Secret ns/s4]",
                Reference.allOf(pod).toString());
    }

    @Test
    void podsShareOneWatchByNameAndHearOfEachChange() throws Exception {
        node.objects.track(FakeNode.pod("u1", NAMES_A));
        node.objects.track(FakeNode.pod("u1", NAMES_A));
        node.objects.track(FakeNode.pod("u2", NAMES_A));
        await().until(() -> requests("watch=true").size() == 1);
        assertEquals(Optional.empty(), valueOfA());

        node.put(ConfigMap.class, "other", "`data`:{`k`:`0`}");
        node.put(ConfigMap.class, "a", "`data`:{`k`:`1`}");
        node.put(ConfigMap.class, "a", "`data`:{`k`:`2`}");
        await().until(() -> node.changedPods.size() == 4);
        assertEquals(Optional.of("2"), valueOfA());
        node.objects.release("u1");
        node.client.resource(ConfigMap.class).delete("ns", "a", DeleteOptions.DEFAULT);

        await().until(() -> node.changedPods.equals(List.of("u1", "u2", "u1", "u2", "u2")));
        assertEquals(Optional.empty(), valueOfA());
        assertEquals(2, requests("configmaps?").size());
        assertEquals(requests("configmaps?"), requests("fieldSelector=metadata.name%3Da"));
    }

    @Test
    void lastReleaseEndsTheWatch() throws Exception {
        node.objects.track(FakeNode.pod("u1", NAMES_A));
        await().until(() -> requests("watch=true").size() == 1);

        node.objects.release("u1");
        node.objects.track(FakeNode.pod("u2", NAMES_A));

        await().until(() -> requests("watch=true").size() == 2);
        node.put(ConfigMap.class, "a", "`data`:{`k`:`1`}");
        await().until(() -> node.changedPods.equals(List.of("u2")));
    }

    @Test
    void stateOutlastsAnOutageAndCatchesUpAfterCompaction() throws Exception {
        node.put(ConfigMap.class, "a", "`data`:{`k`:`1`}");
        node.objects.track(FakeNode.pod("u", NAMES_A));
        await().until(() -> requests("watch=true").size() == 1);
        node.becomeUnreachable();
        await().until(() -> requests("watch=true").size() > 1);
        assertEquals(Optional.of("1"), valueOfA());

        node.server.add(FakeNode.pod("u", ""));
        node.server.compact();
        node.server.clearInterceptors();
        node.put(ConfigMap.class, "a", "`data`:{`k`:`2`}");

        await().until(() -> valueOfA().equals(Optional.of("2")));
    }

    @Test
    void deniedReadIsReportedAndThePodIsWokenWhenItSucceeds() throws Exception {
        node.server.intercept(_ -> {
            throw new ApiClientException(StatusReader.read(403, Map.of(), new byte[0]));
        });
        node.objects.track(FakeNode.pod("u", NAMES_A));
        await().until(() -> requests("configmaps").size() > 1);

        assertEquals(403, assertThrows(ApiClientException.class, this::valueOfA).code());

        node.server.clearInterceptors();
        await().until(() -> node.changedPods.equals(List.of("u")));
        assertEquals(Optional.empty(), valueOfA());
    }

    private static Pod podNaming(String uid, int count) {
        return podNaming(uid, 0, count);
    }

    private static Pod podNaming(String uid, int first, int count) {
        return FakeNode.pod(
                uid,
                IntStream.range(first, first + count)
                        .mapToObj(i -> "{`configMap`:{`name`:`c" + i + "`}}")
                        .collect(Collectors.joining(",", "`volumes`:[", "]")));
    }

    private void awaitWatches(int count) {
        await().atMost(Duration.ofMinutes(1)).until(() -> requests("watch=true").size() == count);
    }

    @Test
    void podWithTooManyReferencesIsWarnedAndLeavesWatchesForItsNeighbour() throws Exception {
        node.put(ConfigMap.class, "c4999", "`data`:{}");

        node.objects.track(podNaming("large", 5000));
        node.objects.track(podNaming("large", 5000));
        node.objects.track(FakeNode.pod("neighbour", NAMES_A));

        awaitWatches(ReferencedObjects.POD_WATCHES_MAX + 1);
        assertTrue(node.objects.findConfigMap("ns", "c4999").isPresent());
        assertEquals(1, node.events.size());
        assertTrue(node.events.getFirst().startsWith("Warning TooManyWatches"));
    }

    @Test
    void objectsBeyondAPodsShareOfTheCacheAreReadAtEachUse() throws Exception {
        String value = "v".repeat(1_000_000);
        for (int i = 0; i < 170; i++) {
            node.put(ConfigMap.class, "c" + i, "`data`:{`k`:`" + value + "`}");
        }
        node.put(ConfigMap.class, "a", "`data`:{`k`:`" + value + "`}");

        node.objects.track(podNaming("large", 170));
        awaitWatches(170);
        node.objects.track(FakeNode.pod("neighbour", NAMES_A));
        awaitWatches(171);

        int readsBefore = requests("configmaps/").size();
        for (int i = 0; i < 170; i++) {
            assertEquals(
                    value,
                    node.objects.findConfigMap("ns", "c" + i).orElseThrow().getData().get("k"));
        }
        assertEquals(Optional.of(value), valueOfA());
        assertEquals(170 - 16, requests("configmaps/").size() - readsBefore);
    }

    @Test
    void refusedObjectIsCachedOnceThereIsRoom() throws Exception {
        for (int i = 0; i <= 16; i++) {
            node.put(ConfigMap.class, "c" + i, "`data`:{`k`:`" + "v".repeat(1_000_000) + "`}");
        }
        int before = requests("configmaps/c16").size();
        node.objects.track(podNaming("large", 16));
        awaitWatches(16);
        node.objects.track(podNaming("large", 17));
        awaitWatches(17);
        assertTrue(node.objects.findConfigMap("ns", "c16").isPresent());
        assertEquals(before + 1, requests("configmaps/c16").size());

        node.put(ConfigMap.class, "c0", "`data`:{}");
        await().until(() ->
                node.objects.findConfigMap("ns", "c0").orElseThrow().getData().isEmpty());

        for (int use = 0; use < 3; use++) {
            assertTrue(node.objects.findConfigMap("ns", "c16").isPresent());
        }
        assertEquals(before + 2, requests("configmaps/c16").size());
    }

    @Test
    void podsBeyondTheNodesWatchesStillReadTheirObjectsAndGetFreedWatches() throws Exception {
        node.put(ConfigMap.class, "a", "`data`:{`k`:`1`}");
        for (int pod = 0; pod < 80; pod++) {
            node.objects.track(podNaming("u" + pod, pod * 500, 500));
        }
        node.objects.track(FakeNode.pod("neighbour", NAMES_A));

        awaitWatches(4000);
        assertEquals(Optional.of("1"), valueOfA());
        assertEquals(80 - 8 + 1, node.events.size());

        node.objects.release("u0");
        node.objects.track(FakeNode.pod("neighbour", NAMES_A));
        awaitWatches(4001);
    }

    @Test
    void podsTogetherFillOnlyTheNodesCacheAndSmallObjectsStayCached() throws Exception {
        for (int i = 0; i < 160; i++) {
            node.put(ConfigMap.class, "c" + i, "`data`:{`k`:`" + "v".repeat(1_000_000) + "`}");
        }
        node.put(ConfigMap.class, "a", "`data`:{`k`:`small`}");
        for (int pod = 0; pod < 10; pod++) {
            node.objects.track(podNaming("u" + pod, pod * 16, 16));
        }
        awaitWatches(160);
        node.objects.track(FakeNode.pod("neighbour", NAMES_A));
        awaitWatches(161);

        int readsBefore = requests("configmaps/").size();
        for (int i = 0; i < 160; i++) {
            assertTrue(node.objects.findConfigMap("ns", "c" + i).isPresent());
        }
        assertEquals(Optional.of("small"), valueOfA());
        assertEquals(160 - 100, requests("configmaps/").size() - readsBefore);
    }
}

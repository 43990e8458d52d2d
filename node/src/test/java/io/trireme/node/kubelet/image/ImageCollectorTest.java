package io.trireme.node.kubelet.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.kubelet.stats.FsStats;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

final class ImageCollectorTest {
    /** By id, which is also the image's name. Each has 10 bytes. */
    private final Map<String, Cri.Image> images = new TreeMap<>();

    private final List<Cri.Container> containers = new ArrayList<>();
    private final List<Pod> pods = new ArrayList<>();
    private Duration now = Duration.ZERO;

    private Set<String> archived = Set.of();
    private final ContainerRuntime runtime =
            (ContainerRuntime)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {ContainerRuntime.class},
                            (_, method, arguments) ->
                                    switch (method.getName()) {
                                        case "images" -> List.copyOf(images.values());
                                        case "containers" -> containers;
                                        case "findSandboxImage" -> Optional.of("pause");
                                        case "findImage" ->
                                                Optional.ofNullable(
                                                        images.get((String) arguments[0]));
                                        case "removeImage" -> remove((String) arguments[0]);
                                        default ->
                                                throw new UnsupportedOperationException(
                                                        method.getName());
                                    });

    private Cri.Image remove(String id) {
        if (id.equals("busy")) {
            throw new CriException(CriException.Kind.OTHER, "Unknown", "device or resource busy");
        }
        return images.remove(id);
    }

    private ImageCollector collector(int highPercent, Duration maximumAge) {
        return new ImageCollector(
                new ImageGcConfig(highPercent, 70, Duration.ofMinutes(2), maximumAge),
                runtime,
                () -> pods,
                () -> archived,
                new MetricRegistry(),
                () -> now);
    }

    private void add(String... ids) {
        for (String id : ids) {
            images.put(
                    id,
                    Cri.Image.newBuilder()
                            .setId(id)
                            .setSize(10)
                            .setPinned(id.equals("pinned"))
                            .build());
        }
    }

    private void use(String id) {
        containers.add(Cri.Container.newBuilder().setImageRef(id).build());
    }

    private static Optional<FsStats> used(int percent) {
        return Optional.of(new FsStats(Instant.EPOCH, 100 - percent, 100, 0, 0, 0, 0));
    }

    @Test
    void imagesOfArchivesStay() throws InterruptedException {
        add("a", "b");
        archived = Set.of("b");

        collector(85, Duration.ZERO).removeAllUnused();

        assertEquals(Set.of("b"), images.keySet());
    }

    @Test
    void leastRecentlyUsedImagesGoUntilTheLowThreshold() throws InterruptedException {
        var collector = collector(85, Duration.ZERO);
        add("a", "busy", "c", "d");
        use("a");
        var _ = collector.collect(used(84));
        now = Duration.ofMinutes(5);
        assertEquals(Optional.empty(), collector.collect(used(84)));
        assertEquals(4, images.size());

        containers.clear();
        assertEquals(Optional.empty(), collector.collect(used(85)));
        assertEquals(Set.of("a", "busy"), images.keySet());
    }

    @Test
    void imagesThatArePinnedUsedOrYoungStay() throws InterruptedException {
        var collector = collector(85, Duration.ZERO);
        add("pinned", "pause", "running", "pulled", "volume", "unused");
        use("running");
        pods.add(
                FakeNode.pod(
                        "u",
                        "`containers`:[{`image`:`pulled`}],`volumes`:[{`image`:{`reference`:`volume`}}]"));
        var _ = collector.collect(used(0));
        add("young");
        assertTrue(collector.collect(used(99)).orElseThrow().contains("(freed 10 bytes)"));
        assertEquals(
                Set.of("pinned", "pause", "running", "pulled", "volume", "young"), images.keySet());

        now = Duration.ofMinutes(2);
        collector.removeAllUnused();
        assertEquals(Set.of("pinned", "pause", "running", "pulled", "volume"), images.keySet());
    }

    @Test
    void withoutAHighThresholdOnlyTheMaximumAgeRemovesImages() throws InterruptedException {
        var collector = collector(100, Duration.ofHours(1));
        add("old", "recent");
        use("recent");
        var _ = collector.collect(used(100));
        now = Duration.ofMinutes(30);
        var _ = collector.collect(used(100));
        assertEquals(2, images.size());

        containers.clear();
        now = Duration.ofMinutes(61);
        var _ = collector.collect(used(100));
        assertEquals(Set.of("recent"), images.keySet());
    }
}

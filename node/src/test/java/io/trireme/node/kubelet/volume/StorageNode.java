package io.trireme.node.kubelet.volume;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.plugin.PluginRegistry;
import io.trireme.node.kubelet.reference.FakeNode;

import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A node with real mounts on a fake API server. JSON is written with backticks for quotes. */
final class StorageNode implements AutoCloseable {
    static final String CONTAINER =
            "`containers`:[{`name`:`c`,`volumeMounts`:[{`name`:`v`,`mountPath`:`/v`}]}]";

    final FakeNode api;
    final NodeContext context;
    final Path kubelet;

    /** Stands for /var/lib/kubelet. */
    final Path stock;

    final ManualFence fence;
    VolumeManager volumes;
    private PluginRegistry plugins;

    StorageNode(Path root) {
        api =
                new FakeNode(
                        next -> new TokenIssuer(next, () -> Instant.ofEpochSecond(1_000_000_000)));
        context = api.context;
        kubelet = root.resolve("my kubelet");
        stock = root.resolve("stock");
        fence = new ManualFence(root.resolve("disks"));
        add(
                Node.class,
                "`metadata`:{`name`:`n1`,`labels`:{`kubernetes.io/hostname`:`n1`}},`status`:{}");
        startAgent();
    }

    static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(40))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread();
    }

    static void eventually(ThrowingRunnable assertion) {
        patiently().untilAsserted(assertion);
    }

    static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777)
                + " "
                + Files.getAttribute(path, "unix:gid");
    }

    private void startAgent() {
        volumes =
                new VolumeManager(
                        kubelet.resolve("pods"),
                        context,
                        api.objects,
                        FakeNode.ALLOCATABLE,
                        stock,
                        Duration.ofMillis(100));
        plugins = new PluginRegistry(kubelet, context.eventLoops());
        volumes.start(plugins, fence, _ -> {});
        plugins.start();
    }

    void restartAgent() {
        plugins.close();
        volumes.close();
        startAgent();
    }

    <T extends HasMetadata> T add(Class<T> type, String members) {
        return api.server.add(FakeNode.parse(type, "{" + members + "}"));
    }

    Node node() {
        return api.server.stored(Node.class).getFirst();
    }

    /**
     * Adds a bound claim, and a PersistentVolume of the same name with these members of its spec.
     */
    void bind(String name, String spec) {
        var claim =
                add(
                        PersistentVolumeClaim.class,
                        "`metadata`:{`namespace`:`ns`,`name`:`%s`},`spec`:{`volumeName`:`%s`},`status`:{`phase`:`Bound`}"
                                .formatted(name, name));
        add(
                PersistentVolume.class,
                "`metadata`:{`name`:`%s`},`spec`:{`capacity`:{`storage`:`2Gi`},`claimRef`:{`uid`:`%s`},%s}"
                        .formatted(name, claim.getMetadata().getUid(), spec));
    }

    /** Returns a pod whose volume {@code v} is a claim. */
    static Pod pod(String uid, String claim, String spec) {
        return FakeNode.pod(
                uid,
                spec
                        + ",`volumes`:[{`name`:`v`,`persistentVolumeClaim`:{`claimName`:`"
                        + claim
                        + "`}}]");
    }

    void awaitSetUp(Pod pod) {
        eventually(() -> assertDoesNotThrow(() -> volumes.setUp(pod), api.events::toString));
    }

    /** Sets the pod up, and returns the host path of its container's first mount. */
    Path mount(Pod pod) {
        awaitSetUp(pod);
        return Path.of(
                volumes.mounts(pod, pod.getSpec().getContainers().getFirst(), Map.of())
                        .getFirst()
                        .getHostPath());
    }

    void requireFailure(Pod pod, String text) throws InterruptedException {
        assertThrows(VolumeException.Pending.class, () -> volumes.setUp(pod));
        awaitEvent(text);
        assertThrows(VolumeException.Pending.class, () -> volumes.setUp(pod));
        volumes.tearDown(pod.getMetadata().getUid());
    }

    void awaitEvent(String text) {
        eventually(() ->
                assertTrue(
                        api.events.stream().anyMatch(event -> event.contains(text)),
                        text + " is not in " + api.events));
    }

    List<String> mounts() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/mounts")).stream()
                .filter(line -> line.contains(" " + kubelet.getParent() + "/"))
                .toList();
    }

    @Override
    public void close() {
        plugins.close();
        volumes.close();
        api.close();
    }
}

package io.trireme.node.kubelet.image;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.task.Tasks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** Pulls from a registry that never responds. */
final class PodImagesTest {
    private final FakeNode node = new FakeNode();
    private final Tasks tasks = new Tasks();
    private final List<String> pulling = new CopyOnWriteArrayList<>();
    private ImagePuller puller;

    @BeforeEach
    void open(@TempDir Path root) {
        InvocationHandler pull =
                (_, _, arguments) -> {
                    String image = ((Cri.PullImageRequest) arguments[0]).getImage().getImage();
                    pulling.add(image);
                    try {
                        new CountDownLatch(1).await();
                        return image;
                    } finally {
                        pulling.remove(image);
                    }
                };
        var runtime =
                (ContainerRuntime)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ContainerRuntime.class},
                                pull);
        puller =
                new ImagePuller(
                        runtime,
                        node.objects,
                        new NodeCredentials(root, List.of()),
                        new PullRecords(root, runtime, false),
                        Optional.empty());
    }

    @AfterEach
    void close() {
        tasks.close();
        node.close();
    }

    private PodImages newPod() {
        return new PodImages(puller, node.context.events(), tasks, new Wakeup());
    }

    private static void pull(PodImages pod, String container, String image)
            throws InterruptedException {
        assertEquals(
                new ImageOutcome.Pulling(),
                pod.ensure(
                        FakeNode.pod("u", ""),
                        new PodImages.Request(container, image, "Always"),
                        Cri.PodSandboxConfig.getDefaultInstance()));
    }

    @Test
    void podWithManyImagesLeavesPullsForItsNeighbour() throws InterruptedException {
        PodImages large = newPod();
        for (int i = 0; i < 50; i++) {
            pull(large, "c" + i, "slow:1");
        }
        await().until(() -> pulling.size() >= 2);

        pull(newPod(), "c", "neighbour:1");

        await().until(() -> pulling.equals(List.of("slow:1", "slow:1", "neighbour:1")));
    }

    @Test
    void changedImageCancelsThePullOfTheOldOne() throws InterruptedException {
        PodImages pod = newPod();
        pull(pod, "c", "app:1");
        await().until(() -> pulling.contains("app:1"));

        pull(pod, "c", "app:2");

        await().until(() -> pulling.equals(List.of("app:2")));
    }

    @Test
    void fiftyPodsPullFiveAtATimeAndACancelledPullFreesItsPlace() throws InterruptedException {
        var pods = new TreeMap<String, PodImages>();
        for (int i = 0; i < 50; i++) {
            String image = "app:" + i;
            pods.put(image, newPod());
            pull(pods.get(image), "c", image);
        }
        await().until(() -> pulling.size() >= 5);
        String cancelled = pulling.getFirst();

        pull(pods.get(cancelled), "c", "other:1");

        await().until(() -> !pulling.contains(cancelled) && pulling.size() >= 5);
        assertEquals(5, pulling.size());
    }
}

package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.Fence;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.TerminatingNamespaces;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

class ControllerTermTest {
    private final FakeCluster cluster = new FakeCluster();
    private final MetricRegistry metrics = new MetricRegistry();
    private final SharedInformers informers =
            new SharedInformers(cluster.client, new Random(1), metrics);
    private final Set<String> atWork = new ConcurrentSkipListSet<>();

    @AfterEach
    void close() {
        informers.close();
        cluster.close();
    }

    @Test
    void controllerThatDoesNotStartIsTriedAgainAndKeepsNoOther() {
        var failing = new AtomicBoolean(true);
        var term = begin(controller("sound", () -> {}), controller("failing", () -> fail(failing)));

        eventually(() -> assertEquals(Set.of("sound"), atWork));
        failing.set(false);
        eventually(() -> assertEquals(Set.of("sound", "failing"), atWork));

        term.end();
        assertEquals(Set.of(), atWork);
    }

    @Test
    void kindThatTheServerLacksKeepsThoseWaitingThatReadIt() {
        cluster.server.intercept(call -> {
            if (call.pathAndQuery().contains("/configmaps")) {
                throw new ApiClientException(
                        new ApiStatus(404, "NotFound", "no such kind", Optional.empty()));
            }
        });
        var reader = controller("reader", () -> {});
        reader.caches().informer(ConfigMap.class);
        informers.start();
        var term = begin(reader, controller("other", () -> {}));

        eventually(() -> assertEquals(Set.of("other"), atWork));
        assertEquals(List.of("configmaps"), reader.caches().unsynced());
        cluster.server.clearInterceptors();
        eventually(() -> assertEquals(Set.of("other", "reader"), atWork));

        term.end();
    }

    @Test
    void workersOfTwoTermsNeverRunAtOnce() throws InterruptedException {
        var hanging = new CountDownLatch(1);
        var controllers = new Controller[] {controller("slow", () -> {}, hanging)};
        var first = begin(controllers);
        eventually(() -> assertEquals(Set.of("slow"), atWork));
        var ending = Thread.startVirtualThread(first::end);
        eventually(() -> assertEquals(Set.of("slow stops"), atWork));

        var second = begin(controllers);

        eventually(() -> assertTrue(controllers[0].idle().hasQueuedThreads()));
        assertEquals(Set.of("slow stops"), atWork);
        hanging.countDown();
        eventually(() -> assertEquals(Set.of("slow"), atWork));
        ending.join();
        second.end();
    }

    private ControllerTerm begin(Controller... controllers) {
        return ControllerTerm.begin(
                List.of(controllers),
                cluster.client,
                new Fence("kube-system", "test", "1"),
                InstantSource.system(),
                metrics);
    }

    private static void fail(AtomicBoolean failing) {
        if (failing.get()) {
            throw new LinkageError("on purpose");
        }
    }

    private Controller controller(String name, Runnable start) {
        return controller(name, start, new CountDownLatch(0));
    }

    /**
     * @param hanging what its workers wait for before they end
     */
    private Controller controller(String name, Runnable start, CountDownLatch hanging) {
        var loop =
                new ControlLoop() {
                    @Override
                    public String name() {
                        return name;
                    }

                    @Override
                    public Running start(LeaderTerm term) {
                        start.run();
                        atWork.add(name);
                        return () -> stop(name, hanging);
                    }

                    @Override
                    public void close() {}
                };
        return new Controller(
                loop, new RequiredInformers(informers), TerminatingNamespaces.of(informers));
    }

    private void stop(String name, CountDownLatch hanging) {
        atWork.remove(name);
        atWork.add(name + " stops");
        try {
            hanging.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException("a term interrupts its controllers once", e);
        }
        atWork.remove(name + " stops");
    }
}

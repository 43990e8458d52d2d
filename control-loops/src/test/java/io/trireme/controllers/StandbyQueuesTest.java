package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.time.InstantSource.system;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Namespace;
import io.trireme.client.DeleteOptions;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class StandbyQueuesTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void queueOfAStandbyForgetsWhatIsGone() throws InterruptedException {
        var metrics = new MetricRegistry();
        cluster.server.add(namespace("kept"));
        cluster.server.add(namespace("gone"));
        try (var informers = new SharedInformers(cluster.client, new Random(1), metrics);
                var queue = new WorkQueue<String>("test", metrics)) {
            var namespaces = informers.informer(Namespace.class);
            namespaces.addHandler(Handlers.each(one -> queue.add(one.getMetadata().getName())));
            informers.start();
            assertTrue(informers.awaitSynced(Duration.ofSeconds(10)));
            cluster.client.resource(Namespace.class).delete("", "gone", DeleteOptions.DEFAULT);
            eventually(() -> assertEquals(1, namespaces.list().size()));
            assertEquals(2, queue.depth());
            var loop = new QueueLoop<>("test", "test", 1, queue, _ -> null);

            new StandbyQueues(List.of(loop), informers::replay, () -> true).refill();

            eventually(() -> assertEquals(1, queue.depth()));
            assertEquals("kept", queue.take().orElseThrow());
        }
    }

    /** Or a server that was on standby for an hour would never collect pods as leader. */
    @Test
    void loopOverEverythingLooksAfterItHasForgotten() throws InterruptedException {
        var looked = new CountDownLatch(1);
        var metrics = new MetricRegistry();
        ControlLoop loop =
                QueueLoop.overEverything(
                        "test",
                        metrics,
                        _ ->
                                _ -> {
                                    looked.countDown();
                                    return Optional.empty();
                                });
        loop.forget();

        try (var events = ApiEventRecorder.open(cluster.client, "test", "", system(), metrics);
                var _ = loop.start(new LeaderTerm(cluster.client, events, system()))) {
            assertTrue(looked.await(60, TimeUnit.SECONDS));
        } finally {
            loop.close();
        }
    }
}

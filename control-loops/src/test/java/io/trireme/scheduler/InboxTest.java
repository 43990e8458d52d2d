package io.trireme.scheduler;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.ClusterEvent.Action;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

class InboxTest {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient client = new ApiClient(server);
    private final SharedInformers informers =
            new SharedInformers(client, new Random(1), new MetricRegistry());
    private final Inbox inbox = new Inbox();
    private final AtomicInteger events = new AtomicInteger();

    @BeforeEach
    void watchOneNode() throws InterruptedException {
        server.add(new NodeBuilder().withNewMetadata().withName("a").endMetadata().build());
        var nodes = informers.informer(Node.class);
        inbox.watch(Node.class, nodes);
        // Handlers are called in order, so this one counts what the inbox has received.
        nodes.addHandler(
                new EventHandler<>() {
                    @Override
                    public void added(Node node) {
                        events.incrementAndGet();
                    }

                    @Override
                    public void updated(Node before, Node after) {}

                    @Override
                    public void deleted(Node node) {
                        events.incrementAndGet();
                    }
                });
        informers.start();
        assertTrue(informers.awaitSynced(Duration.ofMinutes(1)));
        awaitEvents(1);
    }

    @AfterEach
    void close() {
        informers.close();
        server.close();
    }

    @Test
    void deletionAfterAReplayIsDelivered() throws InterruptedException {
        assertEquals(List.of(Action.ADD), take());

        informers.replay();
        awaitEvents(2);
        deleteNode();
        awaitEvents(3);

        assertEquals(List.of(Action.DELETE), take());
    }

    @Test
    void objectThatIsDeletedBeforeTheFirstBatchIsDropped() throws InterruptedException {
        deleteNode();
        awaitEvents(2);

        assertEquals(List.of(), take());
    }

    private void deleteNode() throws InterruptedException {
        assertTrue(client.resource(Node.class).delete(server.stored(Node.class).getFirst()));
    }

    private void awaitEvents(int count) {
        await().atMost(Duration.ofMinutes(1)).until(() -> events.get() == count);
    }

    private List<Action> take() throws InterruptedException {
        return inbox.take(0).changes().stream().map(ClusterEvent::action).toList();
    }
}

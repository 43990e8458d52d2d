package io.trireme.node.liveness;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.SuspicionReport;
import io.trireme.client.informer.Informer;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

final class SuspicionReporterTest {
    private final FakeNode node = new FakeNode();
    private final Informer<Node> nodes = node.context.informers().informer(Node.class);
    private final SuspicionReporter reporter = new SuspicionReporter(node.context, nodes);

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void nothingIsWrittenWithoutASuspect() throws Exception {
        addNode("");
        long revision = node.server.revision();

        var _ = reporter.sync();

        assertEquals(revision, node.server.revision());
    }

    @Test
    void reportIsRenewedAndThenRemoved() throws Exception {
        addNode("`other`:`kept`");
        reporter.report(List.of("a", "b"));
        var _ = reporter.sync();
        SuspicionReport first = SuspicionReport.of(annotations());
        assertEquals(List.of("a", "b"), first.nodes());

        node.now.updateAndGet(now -> now.plusSeconds(10));
        var _ = reporter.sync();
        assertEquals(node.now.get().toString(), SuspicionReport.of(annotations()).renewed());

        reporter.report(List.of());
        var _ = reporter.sync();
        assertEquals(Map.of("other", "kept"), annotations());
    }

    @Test
    void reportOfAnEarlierAgentIsRemoved() throws Exception {
        addNode("`trireme.io/suspected-nodes`:`a`");

        var _ = reporter.sync();

        assertEquals(Map.of(), annotations());
    }

    private void addNode(String annotations) {
        node.server.add(
                FakeNode.parse(
                        Node.class,
                        "{`metadata`:{`name`:`n1`,`annotations`:{" + annotations + "}}}"));
        await().atMost(Duration.ofMinutes(1)).until(() -> !nodes.list().isEmpty());
    }

    private Map<String, String> annotations() throws InterruptedException {
        return node.client.resource(Node.class).require("", "n1").getMetadata().getAnnotations();
    }
}

package io.trireme.node.liveness;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.informer.Informer;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

final class ProbeWarningsTest {
    private final FakeNode node = new FakeNode();
    private final Informer<Node> nodes = node.context.informers().informer(Node.class);
    private final ProbeWarnings warnings = new ProbeWarnings(node.context, nodes, 10053);

    @BeforeEach
    void addNodes() {
        String json =
                "{`metadata`:{`name`:`%s`},`status`:{`conditions`:[{`type`:`Ready`,`status`:`%s`}]}}";
        node.server.add(FakeNode.parse(Node.class, json.formatted("live", "True")));
        node.server.add(FakeNode.parse(Node.class, json.formatted("dead", "Unknown")));
        await().atMost(Duration.ofMinutes(1)).until(() -> nodes.list().size() == 2);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void blockedPortIsNamedOnlyIfItLastsAndThenEveryTenMinutes() {
        warnings.update(List.of("live"), List.of(), 0);
        warnings.update(List.of(), List.of(), 19_000);
        warnings.update(List.of("live"), List.of(), 20_000);
        assertEquals(List.of(), reasons());

        warnings.update(List.of("live"), List.of(), 40_000);
        warnings.update(List.of("live"), List.of(), 639_000);
        assertEquals(List.of("Warning PeerPortBlocked"), reasons());

        warnings.update(List.of("live"), List.of(), 640_000);
        assertEquals(2, reasons().size());
    }

    @Test
    void suspectIsNamedOnlyIfItOutlivesTheGracePeriod() {
        warnings.update(List.of(), List.of("dead", "live"), 0);
        warnings.update(List.of(), List.of("dead", "live"), 89_000);
        assertEquals(List.of(), reasons());

        warnings.update(List.of(), List.of("dead", "live"), 90_000);

        assertEquals(List.of("Warning UnreachableFromPeer"), reasons());
    }

    private List<String> reasons() {
        return node.events.stream().map(event -> event.split(":", 2)[0]).toList();
    }
}

package io.trireme.node.agent;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.node.AgentWatch;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

final class HollowAgentWatchesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final SharedInformers informers = informers(server);
    private final HollowAgentWatches watches =
            HollowAgentWatches.open(
                    "n1",
                    AgentWatch.OWN_PODS.informer(informers, "n1"),
                    Optional.empty(),
                    new ApiClient(server),
                    new Random(1));

    private static SharedInformers informers(FakeApiServer server) {
        var informers =
                new SharedInformers(
                        new ApiClient(new PeerViewTransport(server)),
                        new Random(1),
                        new MetricRegistry());
        informers.start();
        return informers;
    }

    @AfterEach
    void close() {
        watches.close();
        informers.close();
        server.close();
    }

    private static List<String> requests(FakeApiServer server, String pattern) {
        return server.calls().stream()
                .map(ApiCall::pathAndQuery)
                .filter(target -> target.matches(pattern))
                .map(target -> target.replaceAll("&timeoutSeconds=\\d+", ""))
                .sorted()
                .toList();
    }

    @Test
    void everyDeclaredWatchIsListed() {
        assertEquals(
                Stream.of(AgentWatch.class.getFields())
                        .filter(field -> field.getType() == AgentWatch.class)
                        .count(),
                Set.copyOf(AgentWatch.ALL).size());
    }

    @Test
    void requestsAreThoseOfAnAgentsInformers() {
        AgentWatch.OWN_NODE.informer(informers, "n1");
        int count = AgentWatch.ALL.size();
        try (var other = new FakeApiServer(InstantSource.system());
                var real = informers(other)) {
            AgentWatch.ALL.forEach(watch -> watch.informer(real, "n1"));
            await().atMost(LIMIT)
                    .until(() -> other.calls().size() >= count && server.calls().size() >= count);

            assertEquals(requests(other, ".*"), requests(server, ".*"));
            assertEquals(1, requests(server, ".*triremeView=peer").size());
        }
    }

    @Test
    void watchResumesAfterItsLastEvent() {
        server.add(FakeNode.parse(Node.class, "{`metadata`:{`name`:`n2`}}"));
        String resumed = ".*resourceVersion=" + server.revision() + "&.*triremeView=peer";

        await().atMost(LIMIT)
                .until(() -> {
                    server.endWatches();
                    return !requests(server, resumed).isEmpty();
                });
    }

    @Test
    void secretOfAPodIsWatched() {
        server.add(
                FakeNode.parse(
                        Pod.class,
                        "{`metadata`:{`name`:`p`,`namespace`:`a`},`spec`:{`nodeName`:`n1`,`imagePullSecrets`:[{`name`:`pull`}]}}"));

        await().atMost(LIMIT)
                .until(() -> !requests(server, ".*/a/secrets.*pull.*watch=true").isEmpty());
    }

    @Test
    void onlyTheWatchOfPeersBeginsAtASharedList() throws InterruptedException {
        try (var other = new FakeApiServer(InstantSource.system())) {
            other.add(FakeNode.parse(Node.class, "{`metadata`:{`name`:`n2`}}"));
            String version = String.valueOf(other.revision());
            var pods = AgentWatch.OWN_PODS.informer(informers, "n2");

            try (var second =
                    HollowAgentWatches.open(
                            "n2",
                            pods,
                            Optional.of(version),
                            new ApiClient(other),
                            new Random(1))) {
                assertTrue(second.awaitOpen(LIMIT));
                var resumed = requests(other, ".*resourceVersion=" + version + "&.*");
                assertEquals(1, resumed.size());
                assertEquals(requests(other, ".*triremeView=peer"), resumed);
            }
        }
    }
}

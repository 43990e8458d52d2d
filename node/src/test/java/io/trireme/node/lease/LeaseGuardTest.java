package io.trireme.node.lease;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

final class LeaseGuardTest {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient client = new ApiClient(server);
    private final List<String> displaced = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        server.close();
    }

    private LeaseGuard start(String boot, String address) {
        var guard =
                new LeaseGuard(
                        client, "n", new LeaseHolder(boot, address, address, boot), displaced::add);
        guard.start();
        return guard;
    }

    private static void renew(LeaseGuard guard) throws InterruptedException {
        new NodeLease(guard.client(), "n", InstantSource.system())
                .renew("uid", LeaseTiming.STANDARD, guard);
    }

    @Test
    void copyGetsNoPodsAndNamesItselfOnTheNode() throws Exception {
        server.add(new NodeBuilder().withNewMetadata().withName("n").endMetadata().build());
        try (var original = start("b1", "192.0.2.1")) {
            renew(original);
            try (var copy = start("b2", "192.0.2.2")) {
                var pods =
                        new FutureTask<>(
                                () -> copy.client().resource(Pod.class).list("", ListOptions.ALL));
                Thread.startVirtualThread(pods);

                await().atMost(Duration.ofMinutes(1))
                        .until(() -> {
                            renew(original);
                            return client.resource(Node.class)
                                    .require(ObjectKey.clusterScoped("n"))
                                    .getMetadata()
                                    .getAnnotations()
                                    .getOrDefault("trireme.io/duplicate", "")
                                    .endsWith("Z 192.0.2.2");
                        });
                assertFalse(pods.isDone());
                assertEquals(List.of(), displaced);
            }
        }
    }

    @Test
    void machineWhoseLeaseWasTakenStopsRenewing() throws Exception {
        try (var original = start("b1", "192.0.2.1")) {
            renew(original);
            try (var twin = start("b2", "192.0.2.1")) {
                renew(twin);

                assertThrows(IllegalStateException.class, () -> renew(original));
                assertThrows(ApiUnreachableException.class, () -> renew(original));
                assertEquals(
                        List.of("the machine at 192.0.2.1 has taken this node's Lease"), displaced);
                renew(twin);
            }
        }
    }
}

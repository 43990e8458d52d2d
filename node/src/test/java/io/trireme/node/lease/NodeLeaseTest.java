package io.trireme.node.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiClient;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

final class NodeLeaseTest {
    @Test
    void leaseHasNoOwnerWhileItListsFencedPods() throws InterruptedException {
        var minute = Duration.ofMinutes(1);
        var declaration =
                new FenceDeclaration(minute, new TreeSet<>(List.of("pod")), new TreeSet<>());
        try (var server = new FakeApiServer(InstantSource.system())) {
            var lease = new NodeLease(new ApiClient(server), "a", InstantSource.system());
            var owners = new ArrayList<List<String>>();
            for (var declared :
                    List.of(FenceDeclaration.NONE, declaration, FenceDeclaration.NONE)) {
                lease.renew(
                        "uid",
                        new LeaseTiming(minute, minute, minute),
                        sent -> {
                            declared.writeTo(sent);
                            return () -> {};
                        });
                owners.add(
                        server
                                .stored(Lease.class)
                                .getFirst()
                                .getMetadata()
                                .getOwnerReferences()
                                .stream()
                                .map(OwnerReference::getUid)
                                .toList());
            }

            assertEquals(List.of(List.of("uid"), List.of(), List.of("uid")), owners);
        }
    }
}

package io.trireme.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.codec.Json;
import io.trireme.apiserver.registry.object.Trees;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.fence.Revocations;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Bytes;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/** Node "a" had a pod revoked and its volume released. Node "b" has nothing fenced. */
final class RestoredProofsTest {
    private static final String LEASE = "coordination.k8s.io/leases/kube-node-lease/a";
    private static final String ATTACHMENT = "storage.k8s.io/volumeattachments/va";

    private final InMemoryStore store = new InMemoryStore();

    @BeforeEach
    void restore() {
        put(
                LEASE,
                """
                {'apiVersion':'coordination.k8s.io/v1','kind':'Lease','metadata':{'name':'a','annotations':{
                 'trireme.io/fence-renewal':'1000','trireme.io/fence-seconds':'29','trireme.io/fence-pods':'p',
                 'trireme.io/fence-guarded-renewal':'1000','trireme.io/fence-guarded':'p,q',
                 'trireme.io/fence-revoked':'q','trireme.io/fence-revoked-guarded':'q'}},
                 'spec':{'renewTime':'1970-01-01T00:00:01.000000Z'}}\
                """);
        put(
                ATTACHMENT,
                """
                {'apiVersion':'storage.k8s.io/v1','kind':'VolumeAttachment','metadata':{'name':'va','annotations':{
                 'trireme.io/detach-needs-proof':'true','trireme.io/released-by-fence':'q'}},
                 'spec':{'nodeName':'a','source':{'persistentVolumeName':'pv'}}}\
                """);
        put(
                "core/persistentvolumes/pv",
                """
                {'apiVersion':'v1','kind':'PersistentVolume','metadata':{'name':'pv'},
                 'spec':{'csi':{'driver':'driver','volumeHandle':'disk'}}}\
                """);
        for (String node : List.of("a", "b")) {
            put(
                    "core/nodes/" + node,
                    """
                    {'apiVersion':'v1','kind':'Node','metadata':{'name':'%s'},
                     'spec':{'taints':[{'key':'other'},{'key':'node.kubernetes.io/out-of-service'}]}}\
                    """
                            .formatted(node));
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void everyProofIsWithdrawnAndARepeatWritesNothing() throws InterruptedException {
        new RestoredProofs(store).withdrawIf(() -> true);
        assertWithdrawn();

        assertWritesNothing(/* restored= */ true);
    }

    @Test
    void clusterThatWasNotRestoredKeepsItsProofs() throws InterruptedException {
        assertWritesNothing(/* restored= */ false);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void failedWriteIsRepeated(int failing) throws InterruptedException {
        var writes = new AtomicInteger();
        var flaky =
                new ForwardingStore(store) {
                    @Override
                    public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
                        if (writes.incrementAndGet() == failing) {
                            throw new StoreException.Unavailable("no quorum");
                        }
                        return super.commit(transaction, space);
                    }
                };

        new RestoredProofs(flaky).withdrawIf(() -> true);

        assertEquals(5, writes.get());
        assertWithdrawn();
    }

    private void assertWritesNothing(boolean restored) throws InterruptedException {
        var before = store.currentRevision();
        new RestoredProofs(store).withdrawIf(() -> restored);
        assertEquals(before, store.currentRevision());
    }

    private void assertWithdrawn() {
        Lease lease = read(LEASE, Lease.class);
        assertEquals(
                new FenceDeclaration(
                        Duration.ofSeconds(29),
                        new TreeSet<>(Set.of("p")),
                        new TreeSet<>(Set.of("q")),
                        new TreeSet<>(),
                        /* restored= */ true),
                FenceDeclaration.of(lease));
        assertEquals(Set.of(), Revocations.guardedIn(lease));
        assertEquals(
                Map.of("trireme.io/detach-needs-proof", "true"),
                read(ATTACHMENT, VolumeAttachment.class).getMetadata().getAnnotations());
        Node node = read("core/nodes/a", Node.class);
        assertEquals(List.of("kubernetes.io/csi/driver^disk"), node.getStatus().getVolumesInUse());
        assertEquals(
                List.of("other"), node.getSpec().getTaints().stream().map(Taint::getKey).toList());
        assertEquals(2, read("core/nodes/b", Node.class).getSpec().getTaints().size());
    }

    private void put(String path, String json) {
        store.commit(
                Transaction.put(
                        Bytes.utf8("/registry/" + path),
                        Bytes.wrap(
                                Trees.stored(
                                        (ObjectNode)
                                                Json.parse(
                                                        json.replace('\'', '"')
                                                                .getBytes(UTF_8))))));
    }

    private <T> T read(String path, Class<T> type) {
        var found =
                (RangeOutcome.Found) store.range(RangeRequest.of(Bytes.utf8("/registry/" + path)));
        return ObjectCodec.read(found.entries().getFirst().value().array(), type);
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.chaos.history.WriterHistory;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * PostgreSQL as a fenced StatefulSet of one. The test's CSI driver never cuts a node off the
 * volume, so only the fence keeps two instances apart. {@code -Dfence.faults} sets the number of
 * faults.
 */
@ExtendWith(SharedNodes.class)
@Tag("add-ons")
@Tag("root")
final class PostgresqlFailoverIT {
    private static final String POD = "postgresql-0";
    private static final int FAULTS = Integer.getInteger("fence.faults", 20);

    private enum Fault {
        KILLED_AGENT_AND_PARTITION,
        POWER,
        PARTITION,
        STOPPED_AGENT
    }

    private final RealNodes nodes;
    private final TestNamespace namespace;

    private final ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger lastRow = new AtomicInteger();

    /** By row, the uid of the pod that committed it. */
    private final Map<Integer, String> committed = new ConcurrentSkipListMap<>();

    private Psql psql;
    private SharedDirectoryStorage storage;

    PostgresqlFailoverIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @BeforeEach
    void startDatabase() throws Exception {
        psql = Psql.of(nodes);
        storage = new SharedDirectoryStorage(nodes, namespace);
        storage.declareThatDetachRevokes();
        AddOns.apply(namespace, "postgresql.yaml");
        namespace.awaitReady(POD);
        await().until(() ->
                psql.run(pod(), "create table if not exists rows (id int)").isPresent());
        repeat(this::insert);
        awaitCommits(pod().getMetadata().getUid());
    }

    @AfterEach
    void stopDatabase() throws Exception {
        threads.close();
        namespace.client().apps().statefulSets().withName("postgresql").delete();
        storage.close();
        nodes.client().persistentVolumes().withName(namespace.name()).delete();
    }

    @Test
    void faultsLoseNoCommittedRowAndInstancesNeverOverlap() throws Exception {
        for (int i = 0; i < FAULTS; i++) {
            Fault fault = Fault.values()[i % Fault.values().length];
            Pod old = pod();
            try (var faults = new NodeFaults(nodes, old.getSpec().getNodeName())) {
                long start = System.nanoTime();
                switch (fault) {
                    case POWER -> faults.cutPower();
                    case PARTITION -> faults.partition();
                    case STOPPED_AGENT -> faults.pauseAgent();
                    case KILLED_AGENT_AND_PARTITION -> {
                        faults.killAgent();
                        faults.partition();
                    }
                }
                String uid = awaitReplacement(old);
                await().until(() -> committed.containsValue(uid));
                System.out.printf(
                        "%s: a replacement committed after %.1f s%n",
                        fault, (System.nanoTime() - start) / 1e9);
                awaitCommits(uid);
                assertEquals(
                        List.of(pod().getSpec().getNodeName()),
                        storage.attachments().stream()
                                .map(one -> one.getSpec().getNodeName())
                                .toList());
            }
            var lost = new TreeSet<>(committed.keySet());
            await().until(() -> psql.run(pod(), "select id from rows"), Optional::isPresent)
                    .orElseThrow()
                    .forEach(id -> lost.remove(Integer.valueOf(id)));
            assertEquals(Set.of(), lost, "rows lost after " + fault);
            assertEquals(List.of(), history().overlaps(), "after " + fault);
        }
        assertEquals(FAULTS + 1, history().writers().size());
        System.out.printf("%d faults, %d committed rows%n", FAULTS, committed.size());
    }

    @Test
    void checkerFindsTwoInstancesWhenTheFenceIsRemoved() throws Exception {
        Pod old = pod();
        try (var faults = new NodeFaults(nodes, old.getSpec().getNodeName())) {
            faults.killAgent();
            faults.signalEnforcer("KILL");
            faults.partition();

            awaitReplacement(old);

            List<String> overlaps =
                    await().until(() -> history().overlaps(), all -> !all.isEmpty());
            assertTrue(
                    overlaps.getFirst()
                            .startsWith("two writers at once: " + old.getMetadata().getUid()));
        }
    }

    private Pod pod() {
        return namespace.client().pods().withName(POD).get();
    }

    private String awaitReplacement(Pod old) {
        return namespace
                .awaitPod(
                        POD, pod -> !pod.getMetadata().getUid().equals(old.getMetadata().getUid()))
                .getMetadata()
                .getUid();
    }

    private void awaitCommits(String uid) {
        await().until(() -> Collections.frequency(committed.values(), uid) >= 5);
    }

    private WriterHistory history() throws IOException {
        return FencedFailoverIT.readWrites(storage.directory().resolve("writers"));
    }

    private boolean insert() throws IOException, InterruptedException {
        int row = lastRow.incrementAndGet();
        Pod pod = pod();
        Optional<List<String>> result = psql.run(pod, "insert into rows values (" + row + ")");
        result.ifPresent(_ -> committed.put(row, pod.getMetadata().getUid()));
        return result.isPresent();
    }

    /** A step that keeps failing shows in the timeout of the test that waits for its effect. */
    private void repeat(Callable<Boolean> step) {
        Runnable logged =
                () -> {
                    try {
                        step.call();
                    } catch (Exception e) {
                        System.out.println("will retry: " + e);
                    }
                };
        var _ = threads.scheduleWithFixedDelay(logged, 0, 200, TimeUnit.MILLISECONDS);
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Patroni, which keeps its leader lock in a ConfigMap. */
@ExtendWith(SharedNodes.class)
@Tag("add-ons")
@Tag("root")
final class PatroniIT {
    /** Longer than Patroni's {@code ttl} of 30 s, after which a replica would take the lock. */
    private static final Duration STALL = Duration.ofSeconds(32);

    private final RealNodes nodes;
    private final TestNamespace namespace;

    PatroniIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @Test
    void primaryChangesWhenItsMachineIsLostAndNotWhenAServerIs() throws Exception {
        AddOns.require("patroni", "Debian's package patroni");
        Psql psql = Psql.of(nodes);
        RunningCluster cluster = nodes.cluster();
        AddOns.apply(namespace, "patroni.yaml");
        namespace.awaitReady("patroni-0");
        namespace.awaitReady("patroni-1");
        String name = lock().get("leader");
        Pod primary = namespace.pod(name);
        Pod replica = namespace.pod(name.equals("patroni-0") ? "patroni-1" : "patroni-0");
        await().until(() ->
                psql.run(primary, "create table if not exists rows as select 1 as id").isPresent());
        // A demotion restarts PostgreSQL, even if the same pod takes the lock again.
        String identity = "select pg_is_in_recovery(), pg_postmaster_start_time()";
        var before = await().until(() -> psql.run(primary, identity), Optional::isPresent);

        // Each server in turn, so that one is the Raft leader and one has the primary's connection.
        for (String server : cluster.servers()) {
            cluster.pause(server);
            try {
                await().during(STALL).until(() -> true);
                assertEquals(
                        before,
                        await().until(() -> psql.run(primary, identity), Optional::isPresent),
                        server + " stalled");
            } finally {
                cluster.resume(server);
            }
            cluster.awaitStatus(ClusterState::whole, TestNamespace.LIMIT);
        }
        String leader =
                cluster.awaitStatus(ClusterState::whole, TestNamespace.LIMIT)
                        .raftLeader()
                        .orElseThrow();
        cluster.kill(leader);
        String renewed = await().ignoreExceptions().until(this::lock, _ -> true).get("renewTime");
        await().ignoreExceptions().until(() -> !lock().get("renewTime").equals(renewed));
        cluster.restart();
        assertEquals(before, await().until(() -> psql.run(primary, identity), Optional::isPresent));
        assertEquals(name, lock().get("leader"));
        assertEquals("0", lock().get("transitions"));

        try (var faults = new NodeFaults(nodes, primary.getSpec().getNodeName())) {
            long start = System.nanoTime();
            faults.cutPower();
            await().until(() -> psql.run(replica, "insert into rows values (2)").isPresent());
            System.out.printf(
                    "the replica committed after %.1f s%n", (System.nanoTime() - start) / 1e9);
            assertEquals(replica.getMetadata().getName(), lock().get("leader"));
        }
    }

    private Map<String, String> lock() {
        return namespace
                .client()
                .configMaps()
                .withName("db-leader")
                .require()
                .getMetadata()
                .getAnnotations();
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.RbdDatabase.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.nodes.RbdDatabase.Instance;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fenced PostgreSQL on Ceph, on workers that have their own kernels and a real {@code softdog}.
 * {@code -Dfence.faults} sets the number of faults, and {@code -Dfence.busy.minutes} the time on
 * busy cores.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 90, unit = TimeUnit.MINUTES)
@Tag("ceph")
@Tag("root")
final class CephFailoverIT {
    private static final String REVOKES =
            "kubectl annotate csidriver " + RbdDriver.NAME + " trireme.io/detach-revokes-access";

    private enum Fault {
        PARTITION(1),
        POWER_CUT(0),
        DEAD_AGENT(1),
        /** The agent still reaches Ceph, so it unmounts in time. */
        PARTITION_FROM_API(0),
        /** Only the kernel is left to stop the database. */
        STOPPED_AGENT_AND_ENFORCER(1),
        /** It heals once the pod is killed, while the unmount hangs. */
        SHORT_PARTITION(0);

        final int resets;

        Fault(int resets) {
            this.resets = resets;
        }
    }

    private static final List<CsiServer> drivers = new ArrayList<>();
    private static CephCluster cluster;
    private RbdDatabase database;

    @BeforeAll
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    static void startCluster() throws Exception {
        cluster = CephCluster.open();
        cluster.start();
        RbdDriver.install(cluster);
        for (UmlMachine worker : cluster.workers()) {
            drivers.add(RbdDriver.serve(cluster, worker));
        }
    }

    @AfterEach
    void stopDatabase() throws Exception {
        repair();
        if (database != null) {
            database.stop();
        }
    }

    @AfterAll
    static void powerOff() throws Exception {
        for (CsiServer driver : drivers) {
            driver.close();
        }
        if (cluster != null) {
            try (var running = cluster) {
                running.copyLogs(Path.of("target", "systemd-logs", "ceph"));
            }
        }
    }

    @Test
    @Order(1)
    void oldNodeWritesLateIfTheDriverIsFalselyDeclaredToRevokeAccess() throws Exception {
        cluster.succeed(REVOKES + "=true");
        try {
            database = RbdDatabase.create(cluster, "unsafe");
            Instance old = database.awaitCommit();

            UmlMachine next = failOver(old, Fault.PARTITION);

            assertEquals(old.node(), database.readMarker(next));
        } finally {
            cluster.succeed(REVOKES + "-");
        }
    }

    /**
     * The database may restart, because the only server does. The check of a node would fail,
     * because these have no pod network.
     */
    @Test
    @Order(2)
    void upgradeResetsNothing(@TempDir Path directory) throws Exception {
        long before = resets();
        Path next = new DebVariants(Path.of(System.getProperty("install.deb")), directory).next();
        Files.copy(next, cluster.machines().file(CephCluster.SERVER, "/root/next.deb"));
        Instance first = startWithWatchdog("upgrade");

        try (var upgrade =
                cluster.machines()
                        .start(
                                CephCluster.SERVER,
                                "trireme upgrade apply /root/next.deb --skip-check --yes --allow-downtime")) {
            upgrade.await(Duration.ofMinutes(30)).requireSuccess();
        }

        for (UmlMachine worker : cluster.workers()) {
            worker.succeed("dpkg-query --show trireme | grep '[.]next$'");
        }
        assertEquals(first.podUid(), database.awaitCommit().podUid());
        awaitGuard(first);
        database.stopAndCheck();
        assertEquals(before, resets());
    }

    @Test
    @Order(3)
    void agentRestartLostControlPlaneAndShutdownResetNothing() throws Exception {
        long before = resets();
        Instance first = startWithWatchdog("planned");
        UmlMachine worker = cluster.worker(first.node());

        worker.succeed("systemctl stop trireme-agent");
        assertStaysOn(worker, Duration.ofSeconds(20));
        worker.succeed("systemctl start trireme-agent");
        awaitGuard(first);
        assertEquals(first, database.awaitCommit());

        cluster.succeed("systemctl stop trireme-server");
        RbdDatabase.awaitUnmapped(worker);
        assertStaysOn(worker, Duration.ofSeconds(20));
        cluster.succeed("systemctl start trireme-server");
        assertEquals(first.podUid(), database.awaitCommit().podUid());

        awaitGuard(first);
        // The shutdown may end the command before it has returned.
        var _ = worker.type("systemctl poweroff");
        await().until(() -> !worker.isOn());
        assertEquals(before, resets());
        Instance second = database.awaitCommit(next -> !next.node().equals(first.node()));
        repair();

        // The agent is away for longer than its handover and the watchdog's timeout together.
        awaitGuard(second);
        UmlMachine other = cluster.worker(second.node());
        other.succeed("systemctl stop trireme-agent");
        assertStaysOn(other, Duration.ofSeconds(110));
        other.succeed("systemctl start trireme-agent");
        database.stopAndCheck();
    }

    @Test
    @Order(4)
    void busyCoresResetNothing() throws Exception {
        Instance first = startWithWatchdog("busy");
        UmlMachine worker = cluster.worker(first.node());

        assertEquals(
                "1000\n1000",
                worker.succeed(
                        "cd /sys/fs/cgroup; cat trireme-fence/cpu.weight system.slice/trireme-agent.service/cpu.weight"));
        worker.succeed(
                "systemd-run --unit=busy sh -c 'for i in $(seq %d); do sha1sum /dev/zero & done; sleep infinity'"
                        .formatted(Integer.getInteger("fence.busy.spinners", 4)));
        assertStaysOn(worker, Duration.ofMinutes(Integer.getInteger("fence.busy.minutes", 30)));
        awaitGuard(first);
        worker.succeed("pgrep sha1sum; systemctl stop busy");

        assertEquals(first, database.awaitCommit());
        database.stopAndCheck();
    }

    @Test
    @Order(5)
    void faultsLoseNoRowAndDamageNothing() throws Exception {
        var _ = startWithWatchdog("faults");
        int faults = Integer.getInteger("fence.faults", 12);
        for (int i = 0; i < faults; i++) {
            Fault fault = Fault.values()[i % Fault.values().length];
            long before = resets();

            Instance old = database.awaitCommit();
            awaitGuard(old);

            UmlMachine next = failOver(old, fault);

            assertEquals(next.name(), database.readMarker(next), "the last writer after " + fault);
            assertEquals(fault.resets, resets() - before, "resets by " + fault);
            database.assertNoRowLostAndNoOverlap();
        }
        database.stopAndCheck();
        System.out.printf("%d faults, %d committed rows%n", faults, database.rows());
    }

    private Instance startWithWatchdog(String image) throws Exception {
        cluster.succeed("trireme config set node-fence=watchdog --yes --allow-downtime");
        database = RbdDatabase.create(cluster, image);
        Instance first = database.awaitCommit();
        awaitGuard(first);
        return first;
    }

    /** Waits until the node has declared that its watchdog guards the pod's volume. */
    private static void awaitGuard(Instance instance) {
        await().until(
                        () ->
                                cluster.succeed(
                                        "kubectl -n kube-node-lease get lease -o json "
                                                + instance.node()),
                        lease -> lease.matches("(?s).*guarded[^\\n]*" + instance.podUid() + ".*"));
    }

    /**
     * Injects a fault while the marker is dirty. The next instance's worker, which is returned,
     * writes the marker before the old one is repaired.
     */
    private UmlMachine failOver(Instance old, Fault fault) throws Exception {
        UmlMachine worker = cluster.worker(old.node());
        database.dirtyMarker(worker);
        long start = System.nanoTime();
        inject(fault, worker);
        UmlMachine next = cluster.worker(database.awaitCommit(one -> !one.equals(old)).node());
        System.out.printf(
                "%s of %s: %s committed after %.1f s%n",
                fault, worker.name(), next.name(), (System.nanoTime() - start) / 1e9);
        database.writeMarker(next);
        repair();
        if (!next.equals(worker)) {
            RbdDatabase.awaitUnmapped(worker);
        }
        return next;
    }

    private static void inject(Fault fault, UmlMachine worker) throws Exception {
        switch (fault) {
            case PARTITION -> cluster.partition(worker);
            case POWER_CUT -> worker.cutPower();
            case DEAD_AGENT ->
                    worker.succeed(
                            "systemctl kill --signal=KILL --kill-whom=main trireme-agent; systemctl stop trireme-agent");
            case PARTITION_FROM_API -> cluster.partitionFromApi(worker);
            case STOPPED_AGENT_AND_ENFORCER ->
                    worker.succeed(
                            "kill -STOP $(systemctl show -P MainPID trireme-agent) $(cat /sys/fs/cgroup/trireme-fence/cgroup.procs)");
            case SHORT_PARTITION -> {
                cluster.partition(worker);
                worker.succeed(
                        "timeout 60 pidwait --full 'postgres: .* [l]ogical replication launcher'");
                cluster.heal();
            }
        }
    }

    /** Ends all faults, and waits until no node has a taint. */
    private static void repair() throws Exception {
        cluster.heal();
        for (UmlMachine worker : cluster.workers()) {
            if (!worker.isOn()) {
                worker.boot();
            }
        }
        await().untilAsserted(() ->
                assertEquals("", cluster.succeed("kubectl get nodes -o 'jsonpath={..taints}'")));
        for (UmlMachine worker : cluster.workers()) {
            // Forget the resets: a node that has had three in a row guards nothing for an hour.
            worker.succeed("rm -f /var/lib/trireme-agent/kubelet/fence-resets");
        }
    }

    private static void assertStaysOn(UmlMachine worker, Duration time) {
        long start = System.nanoTime();
        await().forever().until(() -> !worker.isOn() || System.nanoTime() - start > time.toNanos());
        assertTrue(worker.isOn(), worker.name() + " was reset");
    }

    private static long resets() {
        return cluster.workers().stream().mapToLong(UmlMachine::resets).sum();
    }
}

package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import java.time.Duration;

/**
 * An installed worker that is cloned, changes its address, and meets stores with other histories.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("root")
@Tag("chaos")
final class WorkerIdentityIT {
    private static final String SERVER = "node-1";
    private static final String WORKER = "node-2";
    private static final String COPY = "node-3";
    private static final String INIT = "trireme init --no-agent";
    private static final String STOP_SERVER =
            "p=$(cut -d' ' -f1 /run/trireme-server.pid); kill $p; while [ -e /proc/$p/exe ]; do sleep 0.1; done; cd /var/lib/trireme";
    private static final String LOG = "cat /var/log/trireme/agent.log";
    private static final String ADDRESS =
            "kubectl get node node-2 -o jsonpath={.status.addresses[0].address}";
    private static final String KEPT = "pgrep -xf 'sleep 9001'";

    private static EmptyMachines machines;
    private static String join;
    private static String keptPid;

    @BeforeAll
    static void install() throws Exception {
        machines = EmptyMachines.boot();
        join =
                succeed(SERVER, INIT)
                                .lines()
                                .map(String::strip)
                                .filter(line -> line.startsWith("trireme join "))
                                .toList()
                                .getLast()
                        + InstallIT.NO_EVICTION;
        succeed(WORKER, join);
        runPod("kept", "-- sleep 9001");
        runPod("fenced", "--annotations=trireme.io/failover=fenced -- sleep 9002");
        keptPid = succeed(WORKER, KEPT);
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machines != null) {
            try (var _ = machines) {
                System.out.println(machines.type(WORKER, LOG).out());
            }
        }
    }

    @Test
    @Order(1)
    void copyOfTheDiskRunsNothingAndStatusNamesIt() throws Exception {
        String archive = "/run/trireme/cluster/disk.tar";
        succeed(
                WORKER,
                "tar -cPf " + archive + " /etc/trireme /var/lib/trireme-agent/agent || [ $? = 1 ]");
        String address = succeed(SERVER, ADDRESS);
        succeed(COPY, "tar -xPf " + archive);

        // Without systemd, this is how a machine starts its agent.
        assertEquals(1, machines.type(COPY, join + " --name=node-2 --timeout=2s").exit());

        awaitOutput(SERVER, "trireme status", "two machines run as node node-2");
        assertEquals("", succeed(COPY, "ctr --namespace k8s.io containers list --quiet"));
        assertEquals(address, succeed(SERVER, ADDRESS));
        succeed(COPY, "trireme leave --force");
    }

    @Test
    @Order(2)
    void addressChangesByItselfBySetAddressAndByARepeatedJoin() throws Exception {
        awaitOutput(SERVER, ADDRESS, move(201));
        awaitOutput(SERVER, "kubectl exec kept -- echo reached", "reached");

        String pinned = move(202);
        succeed(WORKER, "trireme set-address " + pinned);
        awaitOutput(SERVER, ADDRESS, pinned);

        String last = move(203);
        awaitOutput(WORKER, LOG, "trireme set-address NEW-ADDRESS");
        succeed(WORKER, join);
        assertEquals(last, succeed(SERVER, ADDRESS));
        assertEquals(keptPid, succeed(WORKER, KEPT));
    }

    @Test
    @Order(3)
    void rollbackStopsOnlyThePodsThatTheStoreHasLost() throws Exception {
        succeed(SERVER, STOP_SERVER + " && cp -a store snapshot && " + INIT);
        runPod("lost", "-- sleep 9003");

        succeed(SERVER, STOP_SERVER + " && rm -r store && mv snapshot store && " + INIT);

        awaitOutput(SERVER, "kubectl get events", "HistoryChanged");
        awaitOutput(WORKER, "pgrep -xf 'sleep 9003' || echo stopped", "stopped");
        awaitOutput(WORKER, "pgrep -xf 'sleep 9002' && echo runs", "runs");
        runPod("later", "-- sleep 9004");
        assertEquals(keptPid, succeed(WORKER, KEPT));
    }

    @Test
    @Order(4)
    void emptyStoreStopsThePodsOnlyAfterARepeatedJoin() throws Exception {
        succeed(
                SERVER,
                STOP_SERVER
                        + " && rm -r store && sed -i 's/^cluster-id:.*/cluster-id: other/' /etc/trireme/server.yaml && "
                        + INIT);

        awaitOutput(WORKER, LOG, "store is empty or another cluster's");
        awaitOutput(SERVER, "trireme status", "node node-2 does not follow this store");
        assertEquals("", succeed(SERVER, "kubectl get nodes -o name"));
        assertEquals(keptPid, succeed(WORKER, KEPT));

        succeed(WORKER, join);
        awaitOutput(WORKER, KEPT + " || echo stopped", "stopped");
    }

    /** Gives the worker another address of its subnet, as a DHCP client would. */
    private static String move(int host) throws Exception {
        return succeed(
                WORKER,
                """
                set -- $(ip -4 route show default); new=${3%%.*}.%d
                ip -4 address flush dev $5 && ip address add $new/24 dev $5 &&
                ip route replace default via $3 && echo $new\
                """
                        .formatted(host));
    }

    private static void runPod(String name, String arguments) throws Exception {
        succeed(
                SERVER,
                """
                kubectl run %1$s --image=localhost/trireme/busybox:1 \
                  --overrides='{"spec":{"terminationGracePeriodSeconds":1}}' %2$s &&
                kubectl wait --for=condition=Ready pod/%1$s --timeout=120s\
                """
                        .formatted(name, arguments));
    }

    private static void awaitOutput(String machine, String command, String expected) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    var result = machines.type(machine, command);
                    assertTrue(result.out().contains(expected), result::describe);
                });
    }

    private static String succeed(String machine, String command) throws Exception {
        return machines.type(machine, command).requireSuccess().out().strip();
    }
}

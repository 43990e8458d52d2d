package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The agent is killed at random moments while pods start and end. {@code -Dnodes.kills} sets the
 * number of rounds, and {@code -Dnodes.seed} repeats the moments of an earlier run.
 */
@Tag("chaos")
@ExtendWith(SharedNodes.class)
@Tag("root")
final class AgentKillsIT {
    private static final String NODE = "node-2";
    private static final int ROUNDS = Integer.getInteger("nodes.kills", 30);
    private static final long SEED = Long.getLong("nodes.seed", new Random().nextLong());
    private static final int PODS = 4;

    /** About as long as a round's pods take to start, and the previous round's to end. */
    private static final int DELAY_MILLIS_MAX = 2000;

    /** Lists everything that a pod can leave behind on its node. */
    private static final String INVENTORY =
            """
            ctr --namespace=k8s.io containers list --quiet
            ctr --namespace=k8s.io snapshots list | grep Active
            ip -o link show type veth | grep -v ': eth0@'
            %s | grep -E '/pods/|netns/|/io.containerd'
            find /sys/fs/cgroup -type d -name 'pod*'
            find /var/lib /run -fstype proc -prune -o -type f -name '10.244.*' -print
            find /var/lib/trireme /var/log '(' -path '*/pods/*' -o -path '*/pod-files/*' ')' -prune -print
            """
                    .formatted(RealNodes.OWN_MOUNTS);

    /** A time without an agent, and the containers that the killed agent had created. */
    private record Kill(Instant from, Instant until, List<String> containers) {
        /** Only a start that was in flight at this kill may fail. */
        void assertExplains(Pod failed) {
            var status = failed.getStatus().getContainerStatuses().getFirst();
            Instant ended = Instant.parse(status.getState().getTerminated().getFinishedAt());
            assertTrue(
                    containers.contains(status.getContainerID().replace("containerd://", ""))
                            && !ended.isBefore(from)
                            && !ended.isAfter(until),
                    () -> this + " does not explain " + status);
        }
    }

    @Test
    void nothingStartsTwiceAndNothingLeaks(RealNodes nodes, TestNamespace namespace)
            throws Exception {
        System.out.println("-Dnodes.seed=" + SEED);
        var random = new Random(SEED);
        List<String> previous = List.of();
        var interrupted = new HashSet<String>();

        for (int round = 0; round < ROUNDS; round++) {
            List<String> pods = names(round);
            previous.forEach(pod -> namespace.client().pods().withName(pod).delete());
            pods.forEach(
                    pod -> namespace.run(pod, NODE, "echo started >>/out/$HOSTNAME; sleep 3600"));
            await().pollDelay(Duration.ofMillis(random.nextInt(DELAY_MILLIS_MAX)))
                    .until(() -> true);
            Instant killed = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            nodes.cluster().kill(NODE + "-agent");
            String containers =
                    nodes.on(NODE)
                            .output("ctr", "--namespace=k8s.io", "containers", "list", "--quiet");
            nodes.cluster().restart();
            var kill = new Kill(killed, Instant.now(), containers.lines().toList());

            for (String pod : pods) {
                Pod settled =
                        namespace.awaitPod(
                                pod, it -> Readiness.isPodReady(it) || failedAsItsProgramBegan(it));
                if (Readiness.isPodReady(settled)) {
                    await().until(() -> !namespace.lines(NODE, pod).isEmpty());
                } else {
                    kill.assertExplains(settled);
                    interrupted.add(pod);
                }
            }
            previous = pods;
        }
        // Earlier pods are still ending, and find fails if a directory vanishes while it reads.
        await().untilAsserted(() -> assertEachCommandFindsRunningPods(nodes));
        namespace.client().pods().delete();

        await().until(() -> namespace.client().pods().list().getItems().isEmpty());
        await().untilAsserted(() -> assertEquals("", nodes.on(NODE).output("sh", "-c", INVENTORY)));
        for (int round = 0; round < ROUNDS; round++) {
            for (String pod : names(round)) {
                List<String> lines = namespace.lines(NODE, pod);
                if (!(interrupted.contains(pod) && lines.isEmpty())) {
                    assertEquals(List.of("started"), lines, pod);
                }
            }
        }
        System.out.println("failed as their program began: " + interrupted);
    }

    private static void assertEachCommandFindsRunningPods(RealNodes nodes) throws Exception {
        for (String command : INVENTORY.lines().toList()) {
            assertNotEquals(
                    "",
                    nodes.on(NODE).output("sh", "-c", command),
                    "finds nothing of running pods: " + command);
        }
    }

    /**
     * containerd kills a container whose start is canceled in its last step. The program may have
     * run by then, so the pod must fail instead of running it again.
     */
    private static boolean failedAsItsProgramBegan(Pod pod) {
        if (!"Failed".equals(pod.getStatus().getPhase())) {
            return false;
        }
        var exit = pod.getStatus().getContainerStatuses().getFirst().getState().getTerminated();
        return "StartError".equals(exit.getReason())
                && exit.getMessage()
                        .matches("failed to start containerd task .*context canceled.*");
    }

    private static List<String> names(int round) {
        return IntStream.range(0, PODS).mapToObj(i -> "pod-" + round + "-" + i).toList();
    }
}

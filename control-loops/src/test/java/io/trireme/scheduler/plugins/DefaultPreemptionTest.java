package io.trireme.scheduler.plugins;

import static io.trireme.scheduler.plugins.PluginCluster.eventually;
import static io.trireme.scheduler.plugins.PluginCluster.node;
import static io.trireme.scheduler.plugins.PluginCluster.pod;
import static io.trireme.scheduler.plugins.PluginCluster.yaml;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.pod.PodStates;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.scheduler.SchedulerConfig;
import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.Extender.Victims;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.SchedulerPolicy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

class DefaultPreemptionTest {
    private static final String NO_CPU = "0/1 nodes are available: 1 Insufficient cpu.";
    private static final String PREEMPTION = " no new claims to deallocate, preemption: ";
    private static final String NO_VICTIMS =
            NO_CPU
                    + PREEMPTION
                    + "0/1 nodes are available: 1 No preemption victims found for incoming pod.";

    private final PluginCluster cluster = new PluginCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    /**
     * Both nodes have 2 CPUs. A running pod is {@code name:cpu:priority:second of its start}, on
     * the node that its name begins with. A budget is {@code pod:disruptions allowed}.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    lowest priority        | 1 | a1:1:10:0 a2:1:5:0 b1:2:2000:0        |      | a2
                    latest start           | 1 | a1:1:10:9 a2:1:10:0 b1:2:2000:0       |      | a1
                    lowest highest victim  | 2 | a1:2:100:0 b1:1:10:0 b2:1:10:0        |      | b1 b2
                    lowest priority sum    | 2 | a1:1:10:0 a2:1:9:0 b1:1:10:0 b2:1:1:0 |      | b1 b2
                    fewest victims         | 2 | a1:1:10:0 a2:1:10:0 b1:2:10:0         |      | b1
                    negative priorities    | 2 | a1:1:-10:0 a2:1:-10:0 b1:2:-10:0      |      | b1
                    node with latest start | 2 | a1:2:10:0 b1:2:10:2                   |      | b1
                    node within budgets    | 2 | a1:2:10:0 b1:2:100:0                  | a1:0 | b1
                    budget allows it       | 2 | a1:2:10:0 b1:2:100:0                  | a1:1 | a1
                    pod within budgets     | 1 | a1:1:10:0 a2:1:100:0 b1:2:2000:0      | a1:0 | a2
                    budget is best effort  | 2 | a1:2:10:0 b1:2:2000:0                 | a1:0 | a1
                    """)
    void choosesVictims(String what, int cpu, String running, String budget, String victims)
            throws InterruptedException {
        cluster.add(node("a", 2), node("b", 2), pod("p", cpu, "priority: 1000"));
        addRunning(running);
        if (budget != null) {
            addBudget(budget);
        }
        cluster.start();

        eventually(() -> assertEquals(victims, String.join(" ", terminating()), what));
        for (String victim : terminating()) {
            cluster.remove(victim);
        }
        cluster.awaitOutcome("p", victims.substring(0, 1));
        assertEquals(List.of(), terminating());
    }

    @Test
    void firstPreemptionWaitsUntilTheBudgetsCanBeRead() {
        cluster.add(node("a", 2), pod("p", 1, "priority: 1000"));
        addRunning("a1:1:10:0 a2:1:100:0");
        addBudget("a1:0");
        var reads = new AtomicInteger();
        cluster.server()
                .intercept(call -> {
                    if (call.pathAndQuery().contains("/poddisruptionbudgets")
                            && reads.getAndIncrement() < 2) {
                        throw new ApiClientException(ApiStatus.badRequest("not now"));
                    }
                });
        cluster.start();

        eventually(() -> assertEquals(List.of("a2"), terminating()));
    }

    @Test
    void nominationHoldsBeforeItIsWritten() {
        cluster.add(node("a", 2), pod("p", 2, "priority: 100"), pod("lower", 1, "priority: 10"));
        addRunning("a1:1:10:0");
        var gate = new CompletableFuture<Void>();
        cluster.server()
                .intercept(call -> {
                    if (writesPod(call) && target(call).equals("p")) {
                        gate.join();
                    }
                });
        cluster.start();
        try {
            cluster.awaitOutcome("lower", NO_VICTIMS);
        } finally {
            gate.complete(null);
        }
    }

    @Test
    void nominatesThenMarksAllThenDeletesAll() {
        cluster.add(node("a", 2), pod("p", 2, "priority: 1000"));
        addRunning("a1:1:10:0 a2:1:10:0");
        cluster.start();

        String event = "Preempted by pod " + uid("p") + " on node a";
        eventually(() -> assertEquals(List.of(event, event), events("Preempted")));
        cluster.awaitOutcome("p", NO_CPU);
        assertEquals("a", cluster.stored("p").getStatus().getNominatedNodeName());
        var condition = PodStates.condition(cluster.stored("a1"), "DisruptionTarget").orElseThrow();
        assertEquals(
                "True PreemptionByScheduler default-scheduler: preempting to accommodate a higher"
                        + " priority pod",
                condition.getStatus() + " " + condition.getReason() + " " + condition.getMessage());
        var writes =
                cluster.server().calls().stream().filter(DefaultPreemptionTest::writesPod).toList();
        assertEquals(
                List.of("PATCH p", "PATCH a1", "PATCH a2", "DELETE a1", "DELETE a2"),
                writes.stream()
                        .map(call -> call.method() + " " + target(call))
                        .distinct()
                        .toList());
        for (ApiCall call : writes) {
            assertTrue(
                    target(call).equals("p")
                            || new String(call.body(), UTF_8).contains(uid(target(call))),
                    call.toString());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 | priority: 1000, preemptionPolicy: Never | not eligible due to preemptionPolicy=Never.
                    1 | priority: 10   | 0/1 nodes are available: 1 No preemption victims found for incoming pod.
                    2 | priority: 50   | 0/1 nodes are available: 1 Insufficient cpu.
                    3 | priority: 1000 | 0/1 nodes are available: 1 Preemption is not helpful for scheduling.
                    """)
    void saysWhyItDoesNotPreempt(int cpu, String spec, String reason) {
        cluster.add(node("a", 2), pod("p", cpu, spec));
        addRunning("a1:1:10:0 a2:1:100:0");
        cluster.start();

        cluster.awaitOutcome("p", NO_CPU + PREEMPTION + reason);
        assertEquals(List.of(), terminating());
    }

    @Test
    void nominationHoldsAgainstLowerPriorityOnly() throws InterruptedException {
        cluster.add(node("a", 2), pod("p", 2, "priority: 100"));
        addRunning("a1:1:10:0 a2:1:10:0");
        cluster.start();
        eventually(() -> assertEquals(List.of("a1", "a2"), terminating()));
        cluster.remove("a1");
        cluster.awaitOutcome(
                "p",
                NO_CPU
                        + PREEMPTION
                        + "not eligible due to a terminating pod on the nominated node.");

        cluster.add(pod("lower", 1, "priority: 10"));
        cluster.awaitOutcome("lower", NO_VICTIMS);
        cluster.add(pod("higher", 1, "priority: 1000"));
        cluster.awaitOutcome("higher", "a");
    }

    @Test
    void preemptorClearsNominationsOfLowerPriority() {
        cluster.add(node("a", 2), pod("p", 1, "priority: 100"));
        addRunning("a1:1:10:0 a2:1:500:0");
        cluster.start();
        eventually(() -> assertEquals(List.of("a1"), terminating()));

        cluster.add(pod("higher", 2, "priority: 1000"));

        eventually(() -> assertEquals(List.of("a1", "a2"), terminating()));
        eventually(() -> assertEquals("", PodInfo.of(cluster.stored("p")).nominatedNodeName()));
        assertEquals("a", cluster.stored("higher").getStatus().getNominatedNodeName());
    }

    @Test
    void nominationByAnotherWriterIsClearedIfNoPreemptionHelps() throws InterruptedException {
        cluster.add(node("a", 1), pod("p", 1, "priority: 10"));
        addRunning("a1:1:10:0");
        cluster.start();
        cluster.awaitOutcome("p", NO_VICTIMS);
        var pods = cluster.client().resource(Pod.class);
        var key = ObjectKey.of(cluster.stored("p"));

        pods.patchStatus(
                key, PatchType.STRATEGIC_MERGE, Map.of("status", Map.of("nominatedNodeName", "a")));
        pods.update(
                new PodBuilder(cluster.stored("p"))
                        .editMetadata()
                        .addToLabels("retry", "1")
                        .endMetadata()
                        .build());

        eventually(() -> assertEquals("", PodInfo.of(cluster.stored("p")).nominatedNodeName()));
    }

    /** The successor has a node with cheaper victims, which it may use only if no pod is marked. */
    @ParameterizedTest(name = "{0} writes to victims, deleted pods gone: {1}")
    @CsvSource({"0,false,b", "1,false,a", "2,false,a", "3,false,a", "3,true,a"})
    void successorFinishesWithTheSameVictims(int writes, boolean gone, String node)
            throws InterruptedException {
        cluster.add(node("a", 2), pod("p", 2, "priority: 1000"));
        addRunning("a1:1:10:0 a2:1:10:0");
        var attempted = new AtomicInteger();
        cluster.server()
                .intercept(call -> {
                    if (writesPod(call)
                            && !target(call).equals("p")
                            && attempted.incrementAndGet() > writes) {
                        throw new ApiClientException(ApiStatus.badRequest("leader is dead"));
                    }
                });
        cluster.start();
        eventually(() -> assertTrue(attempted.get() > writes));
        cluster.stop();
        cluster.server().clearInterceptors();
        var victims = new ArrayList<>(List.of(node + "1", node + "2"));
        if (gone) {
            cluster.remove(victims.removeFirst());
        }
        cluster.add(node("b", 2));
        addRunning("b1:1:1:0 b2:1:1:0");

        cluster.start();

        eventually(() -> assertEquals(victims, terminating()));
        for (String victim : victims) {
            cluster.remove(victim);
        }
        cluster.awaitOutcome("p", node);
        assertEquals(List.of(), terminating());
    }

    @Test
    void noVictimDiesForAPodThatIsGone() {
        cluster.add(node("a", 1), pod("p", 1, "priority: 1000"));
        addRunning("a1:1:10:0");
        var rejected = new AtomicInteger();
        cluster.server()
                .intercept(call -> {
                    if (writesPod(call) && target(call).equals("p")) {
                        rejected.incrementAndGet();
                        throw new ApiClientException(
                                new ApiStatus(404, "NotFound", "gone", Optional.empty()));
                    }
                });
        cluster.start();

        // The nomination and the condition.
        eventually(() -> assertTrue(rejected.get() >= 2));
        cluster.stop();
        assertEquals(List.of(), terminating());
    }

    @Test
    void failedDeletionIsRetried() {
        cluster.add(node("a", 1), pod("p", 1, "priority: 1000"));
        addRunning("a1:1:10:0");
        var deletions = new AtomicInteger();
        cluster.server()
                .intercept(call -> {
                    if (call.method().equals("DELETE") && deletions.getAndIncrement() == 0) {
                        throw new ApiClientException(ApiStatus.badRequest("not now"));
                    }
                });
        cluster.start();

        eventually(() -> assertEquals(List.of("a1"), terminating()));
    }

    @Test
    void extenderNarrowsTheCandidates() {
        cluster.add(node("a", 1), node("b", 1), pod("p", 1, "priority: 1000"));
        addRunning("a1:1:10:0 b1:1:100:0");

        startWith(
                new Reviewer(
                        true,
                        _ -> {
                            throw new IllegalStateException("down");
                        }),
                new Reviewer(false, offered -> Map.of("b", offered.get("b"))));

        eventually(() -> assertEquals(List.of("b1"), terminating()));
    }

    @Test
    void extenderMayRejectAllCandidates() {
        cluster.add(node("a", 1), pod("p", 1, "priority: 1000"));
        addRunning("a1:1:10:0");

        startWith(new Reviewer(false, _ -> Map.of()));

        cluster.awaitOutcome("p", NO_CPU + PREEMPTION + "no candidate node for preemption");
    }

    @Test
    void candidateCountsMustNotBothBeZero() {
        var arguments =
                YamlTrees.parse(
                                "{minCandidateNodesPercentage: 0, minCandidateNodesAbsolute: 0}"
                                        .getBytes(UTF_8))
                        .value();
        var plugin = DefaultPlugins.registry().find("DefaultPreemption").orElseThrow();

        var failure =
                assertThrows(IllegalArgumentException.class, () -> plugin.create(arguments, null));

        assertEquals(
                "DefaultPreemptionArgs.minCandidateNodesPercentage: cannot be zero at the same time as minCandidateNodesAbsolute",
                failure.getMessage());
    }

    private record Reviewer(boolean isIgnorable, UnaryOperator<Map<String, Victims>> review)
            implements Extender {
        @Override
        public String name() {
            return "reviewer";
        }

        @Override
        public boolean isInterested(Pod pod) {
            return true;
        }

        @Override
        public Map<String, Victims> preempt(Pod pod, Map<String, Victims> candidates) {
            return review.apply(candidates);
        }
    }

    private void startWith(Extender... extenders) {
        var profile = DefaultPlugins.registry().defaultProfile(SchedulerConfig.DEFAULT_NAME);
        var backoff = Duration.ofSeconds(1);
        var policy = new SchedulerPolicy(List.of(profile), List.of(extenders), backoff, backoff);
        cluster.start(config -> config.withPolicy(policy));
    }

    private void addBudget(String budget) {
        cluster.add(
                yaml(
                        PodDisruptionBudget.class,
                        """
                        metadata: {name: budget, namespace: shop}
                        spec: {selector: {matchLabels: {app: %s}}}
                        status: {disruptionsAllowed: %s}
                        """
                                .formatted((Object[]) budget.split(":", -1))));
    }

    private void addRunning(String pods) {
        for (String one : pods.split(" +", -1)) {
            String[] field = one.split(":", -1);
            String spec = "nodeName: %s, priority: %s".formatted(one.charAt(0), field[2]);
            cluster.add(
                    new PodBuilder(pod(field[0], Integer.parseInt(field[1]), spec))
                            .withNewStatus()
                            .withPhase("Running")
                            .withStartTime("2026-01-01T00:00:0" + field[3] + "Z")
                            .endStatus()
                            .build());
        }
    }

    private List<String> terminating() {
        return cluster.server().stored(Pod.class).stream()
                .filter(PodStates::terminating)
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private List<String> events(String reason) {
        return cluster.server().stored(Event.class).stream()
                .filter(event -> event.getReason().equals(reason))
                .map(Event::getMessage)
                .toList();
    }

    private String uid(String pod) {
        return cluster.stored(pod).getMetadata().getUid();
    }

    private static boolean writesPod(ApiCall call) {
        return !call.readOnly() && call.pathAndQuery().contains("/pods/");
    }

    private static String target(ApiCall call) {
        return call.pathAndQuery().replaceFirst(".*/pods/(\\w+).*", "$1");
    }
}

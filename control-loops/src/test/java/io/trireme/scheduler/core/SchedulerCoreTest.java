package io.trireme.scheduler.core;

import static io.trireme.scheduler.core.TestCore.node;
import static io.trireme.scheduler.core.TestCore.pod;
import static io.trireme.scheduler.core.TestCore.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.framework.Status;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The queue and the scheduling cycle. */
class SchedulerCoreTest {
    private static final String NO_CPU = "0/1 nodes are available: 1 Insufficient cpu.";

    private final TestCore scheduler = TestCore.with();

    private static Assumption assume(TestCore scheduler) throws InterruptedException {
        return assertInstanceOf(Assumption.class, scheduler.core.scheduleNext().orElseThrow());
    }

    @Test
    void higherPriorityComesFirstAndThenArrival() throws InterruptedException {
        scheduler.put(
                node("a", "z"), pod("early", ""), pod("late", ""), pod("urgent", "priority: 5"));

        for (String name : List.of("urgent", "early", "late")) {
            assertEquals(name, assume(scheduler).pod().key().name());
        }
    }

    @Test
    void gatedPodWaitsUntilItsGatesAreRemoved() throws InterruptedException {
        scheduler.put(node("a", "z"));

        assertEquals("idle", scheduler.schedule(pod("p", "schedulingGates: [{name: quota}]")));
        assertEquals(1, scheduler.core.sizes().gated());
        assertEquals("a", scheduler.schedule(pod("p", "")));
    }

    @Test
    void rejectedPodIgnoresOtherChangesForFiveMinutes() throws InterruptedException {
        scheduler.put(node("a", "z"));
        assertEquals(NO_CPU, scheduler.schedule(pod("big", requests("cpu: '5'"))));

        scheduler.put(node("a", "other-zone"), pod("neighbour", "nodeName: a"));
        assertEquals("idle", scheduler.next());
        assertEquals(Duration.ofMinutes(5).toNanos(), scheduler.core.nanosUntilNextExpiry());

        scheduler.nanos += Duration.ofMinutes(5).toNanos();
        assertEquals(NO_CPU, scheduler.next());
    }

    @Test
    void nodeUpdateOfBothLabelsAndTaintsWakesAPod() throws InterruptedException {
        scheduler.put(
                new NodeBuilder(node("a", "z"))
                        .withNewSpec()
                        .addNewTaint("NoSchedule", "reserved", null, null)
                        .endSpec()
                        .build());
        assertEquals(
                "0/1 nodes are available: 1 node(s) had untolerated taint(s).",
                scheduler.schedule(pod("p", "")));

        scheduler.put(node("a", "other-zone"));

        assertEquals("a", scheduler.next());
    }

    @Test
    void backoffAfterFailedBindingsDoublesUpToTenSeconds() throws InterruptedException {
        scheduler.put(node("a", "z"), pod("p", requests("cpu: '4'")));

        for (long seconds : new long[] {1, 2, 4, 8, 10, 10}) {
            scheduler.core.bindingFailed(assume(scheduler), Status.error("rejected"));
            scheduler.nanos += Duration.ofSeconds(seconds).toNanos() - 1;
            assertEquals("idle", scheduler.next());
            scheduler.nanos++;
        }
    }

    @Test
    void failedBindingGivesItsRoomToAWaitingPodAtOnce() throws InterruptedException {
        scheduler.put(node("a", "z"), pod("p", requests("cpu: '4'")));
        Assumption assumption = assume(scheduler);
        assertEquals(NO_CPU, scheduler.schedule(pod("waiting", requests("cpu: '4'"))));

        scheduler.core.bindingFailed(assumption, Status.error("rejected"));

        assertEquals("waiting", assume(scheduler).pod().key().name());
    }

    @Test
    void podThatIsDeletedDuringItsBindingFreesItsRoomAtOnce() throws InterruptedException {
        Pod deleted = pod("p", requests("cpu: '4'"));
        scheduler.put(node("a", "z"), deleted);
        Assumption assumption = assume(scheduler);
        assertEquals(NO_CPU, scheduler.schedule(pod("waiting", requests("cpu: '4'"))));

        scheduler.delete(deleted);

        assertEquals(Assumption.Observed.GONE, assumption.observed());
        assertEquals("a", scheduler.next());
    }

    @Test
    void endOfANominationWakesThePodsThatItKeptOut() throws InterruptedException {
        Pod nominee =
                new PodBuilder(pod("nominee", "priority: 5, " + requests("cpu: '5'")))
                        .withNewStatus()
                        .withNominatedNodeName("a")
                        .endStatus()
                        .build();
        scheduler.put(node("a", "z"));
        assertEquals(NO_CPU, scheduler.schedule(nominee));
        assertEquals(NO_CPU, scheduler.schedule(pod("waiting", requests("cpu: '1'"))));

        scheduler.delete(nominee);

        assertEquals("a", scheduler.next());
    }

    @Test
    void endOfTermReleasesOnlyUnfinishedBindings() throws InterruptedException {
        scheduler.put(
                node("a", "z"),
                pod("written", requests("cpu: '2'")),
                pod("unfinished", requests("cpu: '2'")));
        scheduler.core.bound(assume(scheduler));
        Assumption unfinished = assume(scheduler);

        scheduler.core.endTerm();

        assertEquals(1, scheduler.core.sizes().assumedPods());
        assertEquals("unfinished", assume(scheduler).pod().key().name());
        assertEquals(
                Optional.empty(), scheduler.core.bindingFailed(unfinished, Status.error("late")));
        assertEquals(2, scheduler.core.sizes().assumedPods());
    }

    @Test
    void podGoesToTheProfileThatItNames() throws InterruptedException {
        PluginRegistry registry = TestCore.registry();
        var two =
                new TestCore(
                        registry,
                        SchedulerPolicy.of(
                                registry.defaultProfile("one"), registry.defaultProfile("two")));
        two.put(node("a", "z"));

        assertEquals("idle", two.schedule(pod("foreign", "")));
        assertEquals(
                "a", two.schedule(pod("first", "schedulerName: one, " + requests("cpu: '3'"))));
        assertEquals(
                NO_CPU, two.schedule(pod("second", "schedulerName: two, " + requests("cpu: '3'"))));
    }

    @Test
    void searchOfALargeClusterCoversEveryZoneAndFindsTheLastNode() throws InterruptedException {
        for (int i = 0; i < 300; i++) {
            scheduler.put(node("n" + i, i < 290 ? "large" : "small"));
        }
        String prefersSmall =
                "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [small]}]}}]}}";

        assertEquals("n290", scheduler.schedule(pod("p", prefersSmall)));
        assertEquals("n289", scheduler.schedule(pod("q", "nodeSelector: {host: n289}")));
        assertEquals(500, NodeSelection.feasibleNodesToFind(5000, 0));
    }

    private record Veto() implements Extender {
        @Override
        public String name() {
            return "veto";
        }

        @Override
        public boolean isInterested(Pod pod) {
            return true;
        }

        @Override
        public boolean isIgnorable() {
            return false;
        }

        @Override
        public FilterResult filter(Pod pod, List<NodeInfo> nodes) {
            return new FilterResult(
                    Set.of(),
                    nodes.stream()
                            .collect(
                                    Collectors.toMap(
                                            NodeInfo::name,
                                            _ -> Status.unschedulable("no device"))));
        }
    }

    @Test
    void nodesThatTheSearchSkippedHaveNoReason() throws InterruptedException {
        PluginRegistry registry = TestCore.registry();
        var backoff = Duration.ofSeconds(1);
        var vetoed =
                new TestCore(
                        registry,
                        new SchedulerPolicy(
                                List.of(registry.defaultProfile(Profile.DEFAULT_NAME)),
                                List.of(new Veto()),
                                backoff,
                                backoff));
        for (int i = 0; i < 101; i++) {
            vetoed.put(node("n" + i, "z"));
        }

        assertEquals("0/101 nodes are available: 100 no device.", vetoed.schedule(pod("p", "")));
    }

    private static final class Fragile implements Plugin.Filter, Plugin.Permit {
        @Override
        public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
            if (pod.key().name().equals("poison")) {
                throw new IllegalStateException("broken");
            }
            return Status.SUCCESS;
        }

        @Override
        public Status permit(CycleState state, PodInfo pod, String nodeName) {
            return new Status(Status.Code.WAIT, List.of(), "");
        }

        @Override
        public Duration permitTimeout() {
            return Duration.ZERO;
        }
    }

    @Test
    void exceptionOfAPluginFailsOnlyThatPod() throws InterruptedException {
        var fragile = TestCore.with(PluginRegistry.plugin(Fragile.class, (_, _) -> new Fragile()));
        fragile.put(node("a", "z"));

        assertEquals(
                "java.lang.IllegalStateException: broken", fragile.schedule(pod("poison", "")));
        assertEquals("a", fragile.schedule(pod("healthy", "")));
    }

    @Test
    void waitingPodIsAllowedRejectedOrTimesOut() throws InterruptedException {
        var handle = new AtomicReference<Handle>();
        var waiting =
                TestCore.with(
                        PluginRegistry.plugin(
                                Fragile.class,
                                (_, given) -> {
                                    handle.set(given);
                                    return new Fragile();
                                }));
        waiting.put(node("a", "z"), pod("allowed", ""), pod("rejected", ""), pod("forgotten", ""));
        List<Assumption> pods = List.of(assume(waiting), assume(waiting), assume(waiting));

        handle.get().findWaitingPod("allowed").orElseThrow().allow("Fragile");
        assertTrue(
                handle.get().findWaitingPod("rejected").orElseThrow().reject("Other", "preempted"));

        assertTrue(pods.get(0).prepare().isSuccess());
        assertEquals("preempted", pods.get(1).prepare().message());
        assertEquals(
                "rejected due to timeout after waiting 0s at plugin Fragile",
                pods.get(2).prepare().message());
    }
}

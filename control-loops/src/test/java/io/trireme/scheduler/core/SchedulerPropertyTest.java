package io.trireme.scheduler.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Namespace;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Diagnosis;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PostFilterResult;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.framework.Status;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the scheduler with {@link NaiveModel} on random clusters under churn. The clock stands
 * almost still, so only queueing hints bring a rejected pod back.
 */
class SchedulerPropertyTest {
    private static final int STEPS = 200;

    @Test
    void decisionsAgreeWithTheNaiveModelAndNoPodWaitsWhileANodeFits() throws InterruptedException {
        long first = Long.getLong("sim.seed", 1);
        int runs = System.getProperty("sim.seed") == null ? Integer.getInteger("sim.runs", 20) : 1;
        for (long seed = first; seed < first + runs; seed++) {
            try {
                new Run(seed).run();
            } catch (AssertionError e) {
                throw new AssertionError("-Dsim.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final RandomGenerator random;
        private final NaiveModel model = new NaiveModel();
        private final TestCore scheduler;
        private final List<ModelPod.Template> templates;
        private final List<Assumption> binding = new ArrayList<>();
        private int created;

        /** Removes random pods in dry runs, as preemption does. An error fails the attempt. */
        private final class DryRuns implements Plugin.PostFilter {
            private final Handle handle;

            DryRuns(Handle handle) {
                this.handle = handle;
            }

            @Override
            public PostFilterResult postFilter(CycleState state, PodInfo pod, Diagnosis diagnosis) {
                for (NodeInfo node : handle.snapshot().nodes()) {
                    CycleState copiedState = state.copy();
                    NodeInfo copy = node.copy();
                    var gone = new HashSet<String>();
                    for (PodInfo victim : node.pods()) {
                        copy.removePod(victim);
                        handle.runRemovePod(copiedState, pod, victim, copy);
                        if (random.nextBoolean()) {
                            gone.add(victim.key().name());
                        } else {
                            copy.addPod(victim);
                            handle.runAddPod(copiedState, pod, victim, copy);
                        }
                    }
                    assertEquals(
                            model.fits(
                                    model.pods.get(pod.key().name()),
                                    model.nodes.get(node.name()),
                                    gone),
                            handle.runFiltersWithNominatedPods(copiedState, pod, copy).isSuccess(),
                            "dry run on " + node.name());
                }
                return PostFilterResult.of(Status.unschedulable());
            }
        }

        Run(long seed) {
            random = new SplittableRandom(seed);
            templates = Stream.generate(() -> ModelPod.Template.random(random)).limit(6).toList();
            PluginRegistry registry =
                    TestCore.registry(
                            PluginRegistry.plugin(
                                    DryRuns.class, (_, handle) -> new DryRuns(handle)));
            scheduler =
                    new TestCore(
                            registry,
                            new SchedulerPolicy(
                                    List.of(registry.defaultProfile(Profile.DEFAULT_NAME)),
                                    List.of(),
                                    Duration.ofNanos(1),
                                    Duration.ofNanos(1)));
        }

        void run() throws InterruptedException {
            for (int i = 0; i < 5; i++) {
                putNode("node-" + i);
            }
            for (int step = 0; step < STEPS; step++) {
                change();
                scheduler.nanos++;
                while (scheduler.core.hasNext()) {
                    check(scheduler.core.scheduleNext().orElseThrow());
                }
                for (ModelPod pod : model.pods.values()) {
                    if (pod.node.isEmpty()) {
                        assertEquals(
                                List.of(),
                                model.feasible(pod),
                                pod.name + " waits at step " + step);
                    }
                }
            }
        }

        private void change() {
            int dice = random.nextInt(100);
            String node = "node-" + random.nextInt(8);
            if (dice < 30 || model.pods.isEmpty()) {
                createPod(node);
            } else if (dice < 45) {
                putNode(node);
            } else if (dice < 49) {
                Optional.ofNullable(model.nodes.remove(node))
                        .ifPresent(gone -> scheduler.delete(gone.toApi()));
            } else if (dice < 53) {
                relabelNamespace();
            } else if (dice < 65 && !binding.isEmpty()) {
                endBinding(binding.remove(random.nextInt(binding.size())));
            } else {
                changePod(List.copyOf(model.pods.values()).get(random.nextInt(model.pods.size())));
            }
        }

        private void putNode(String name) {
            scheduler.put(
                    model.nodes
                            .compute(
                                    name,
                                    (_, before) ->
                                            before == null
                                                    ? ModelNode.random(name, random)
                                                    : before.mutated(random))
                            .toApi());
        }

        private void createPod(String node) {
            var pod =
                    new ModelPod(
                            "pod-" + created++,
                            ModelPod.pick(random, "one", "one", "two"),
                            templates.get(random.nextInt(templates.size())),
                            1 + random.nextInt(2));
            int dice = random.nextInt(10);
            pod.bound = dice == 0;
            pod.node = pod.bound ? node : "";
            pod.nominated = dice == 1 ? node : "";
            model.pods.put(pod.name, pod);
            scheduler.put(pod.toApi());
        }

        private void relabelNamespace() {
            String name = ModelPod.pick(random, "one", "two");
            boolean red = !model.redNamespaces.remove(name) && model.redNamespaces.add(name);
            scheduler.put(
                    TestCore.yaml(
                            Namespace.class,
                            "metadata: {name: %s, labels: {team: %s}}"
                                    .formatted(name, red ? "red" : "blue")));
        }

        private void endBinding(Assumption assumption) {
            ModelPod pod = model.pods.get(assumption.pod().key().name());
            if (pod != null && random.nextInt(4) > 0) {
                scheduler.core.bound(assumption);
                pod.bound = true;
                scheduler.put(pod.toApi());
                return;
            }
            assertEquals(
                    pod != null,
                    scheduler.core.bindingFailed(assumption, Status.error("lost")).isPresent());
            if (pod != null) {
                pod.node = "";
            }
        }

        private void changePod(ModelPod pod) {
            int dice = random.nextInt(10);
            if (dice < 6) {
                model.pods.remove(pod.name);
                scheduler.delete(pod.toApi());
                return;
            }
            if (dice < 8) {
                pod.app = ModelPod.randomApp(random);
            } else if (pod.bound && dice == 8) {
                pod.terminating = true;
            } else if (pod.bound) {
                pod.cpu = 3 - pod.cpu;
            }
            scheduler.put(pod.toApi());
        }

        private void check(Outcome outcome) {
            switch (outcome) {
                case Outcome.Failure failure -> {
                    assertTrue(failure.rejected(), failure.message());
                    ModelPod pod = model.pods.get(failure.pod().key().name());
                    assertEquals(List.of(), model.feasible(pod), failure.message());
                    pod.nominated = failure.nominatedNode();
                }
                case Assumption assumption -> checkPlacement(assumption);
            }
        }

        private void checkPlacement(Assumption assumption) {
            ModelPod pod = model.pods.get(assumption.pod().key().name());
            String node = assumption.nodeName();
            Map<String, Long> expected = model.scores(pod);
            assertTrue(expected.containsKey(node), pod.name + " breaks a constraint on " + node);
            if (expected.containsKey(pod.nominated)) {
                assertEquals(pod.nominated, node);
            } else {
                assertEquals(
                        Collections.max(expected.values()),
                        expected.get(node),
                        "best score of " + pod.name);
            }
            assertEquals(
                    expected,
                    scheduler.core.evaluate(assumption.pod().pod()).nodes().stream()
                            .filter(Evaluation.NodeResult::feasible)
                            .collect(
                                    Collectors.toMap(
                                            result -> result.node().name(),
                                            Evaluation.NodeResult::totalScore)),
                    "scores of " + pod.name);
            pod.node = node;
            pod.nominated = "";
            binding.add(assumption);
        }
    }
}

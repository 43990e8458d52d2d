package io.trireme.controllers.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.LaggingInformer;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.workload.JobStates;
import io.trireme.controllers.workload.SlowStart;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Runs a Job while its controller dies at any write, just before or just after it is applied, and a
 * new one with caches of any age takes over. {@code -Djob.seed=N} runs one seed again.
 */
class JobCrashTest {
    private static final int SEEDS = 60;
    private static final int STEPS = 150;
    private static final int STEPS_TO_END = 3000;
    private static final ObjectKey KEY = new ObjectKey("shop", "job");

    static LongStream seeds() {
        String only = System.getProperty("job.seed", "");
        return only.isEmpty()
                ? LongStream.rangeClosed(1, SEEDS)
                : LongStream.of(Long.parseLong(only));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void eachEndIsCountedOnceWhereverTheControllerDies(long seed) throws InterruptedException {
        var simulation = new Simulation(new SplittableRandom(seed));
        simulation.run();
    }

    private static final class CrashException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Simulation {
        private final SplittableRandom random;
        private Instant now = Instant.parse("2026-01-01T00:00:00Z");
        private final FakeApiServer server = new FakeApiServer(() -> now);
        private final ApiClient client = new ApiClient(server);
        private final ResourceClient<Pod> pods = client.resource(Pod.class);
        private final LaggingInformer<Job> jobCache = new LaggingInformer<>();
        private final LaggingInformer<Pod> podCache = new LaggingInformer<>();
        private final int completions;
        private final int parallelism;
        private final boolean suspends;
        private JobReconciler controller;
        private boolean controlling;
        private boolean crashes = true;
        private boolean dead;
        private int ended;
        private int failed;

        Simulation(SplittableRandom random) {
            this.random = random;
            this.completions = random.nextInt(1, 7);
            this.parallelism = random.nextInt(1, 4);
            this.suspends = random.nextInt(4) == 0;
            ClusterCaches.addOwnerIndexes(podCache);
            StrayPods.addIndex(podCache);
            Job _ =
                    server.add(
                            JobCases.job(
                                    "'completions':%d,'parallelism':%d,'backoffLimit':999,'completionMode':'%s'"
                                            .formatted(
                                                    completions,
                                                    parallelism,
                                                    random.nextBoolean()
                                                            ? "Indexed"
                                                            : "NonIndexed"),
                                    ""));
            server.intercept(this::beforeCall);
            look();
            takeOver();
        }

        void run() throws InterruptedException {
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            crashes = false;
            setSuspended(false);
            int left = STEPS_TO_END;
            while (!over() && left-- > 0) {
                step();
            }
            Job job = job();
            assertTrue(over(), () -> "not over: " + job.getStatus());
            assertEquals(completions, job.getStatus().getSucceeded(), "succeeded");
            if (!suspends) {
                // A suspended Job may give up a pod at the moment it ends, and run it again.
                assertEquals(completions, ended - failed, "pods that succeeded");
                assertEquals(
                        failed == 0 ? null : (Integer) failed,
                        job.getStatus().getFailed(),
                        "failed");
            }
        }

        /** The Job has ended, and nothing holds its pods. */
        private boolean over() {
            return JobStates.finished(job()) && storedPods().stream().noneMatch(JobPods::tracked);
        }

        private void step() throws InterruptedException {
            switch (random.nextInt(9)) {
                case 0, 1, 2 -> reconcile();
                case 3 -> move(jobCache);
                case 4 -> move(podCache);
                case 5 -> now = now.plusSeconds(random.nextInt(400));
                case 6 -> changeAPod();
                case 7 -> deleteAnEndedPod();
                default -> {
                    if (suspends && crashes && random.nextInt(4) == 0) {
                        setSuspended(random.nextBoolean());
                    }
                }
            }
            look();
            long running = storedPods().stream().filter(PodStates::active).count();
            assertTrue(running <= parallelism, () -> running + " pods run");
        }

        private void move(LaggingInformer<?> cache) {
            if (crashes) {
                cache.advance();
            } else {
                cache.catchUp();
            }
        }

        private void reconcile() throws InterruptedException {
            controlling = true;
            try {
                var _ = controller.reconcile(KEY);
            } catch (ApiClientException e) {
                assertTrue(dead || e.isConflict() || e.isNotFound(), e::toString);
            } catch (CrashException _) {
                assertTrue(dead);
            } finally {
                controlling = false;
            }
            if (dead) {
                takeOver();
            }
        }

        private void takeOver() {
            dead = false;
            jobCache.startAt(random.nextInt(jobCache.states()));
            podCache.startAt(random.nextInt(podCache.states()));
            controller =
                    new JobReconciler(
                            jobCache,
                            podCache,
                            new OwnerWrites<>(podCache, jobCache),
                            new LeaderTerm(client, EventRecorder.NONE, () -> now, () -> now),
                            new SlowStart(1));
        }

        private void beforeCall(ApiCall call) {
            if (!controlling || call.readOnly()) {
                return;
            }
            if (dead) {
                throw new CrashException();
            }
            if (!crashes || random.nextInt(6) > 0) {
                return;
            }
            dead = true;
            if (random.nextBoolean()) {
                controlling = false;
                try {
                    var _ = server.call(call);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                } finally {
                    controlling = true;
                }
            }
            throw new CrashException();
        }

        /** What a kubelet does. */
        private void changeAPod() throws InterruptedException {
            List<Pod> living =
                    storedPods().stream()
                            .filter(pod -> !PodStates.finished(pod) || PodStates.terminating(pod))
                            .toList();
            if (living.isEmpty()) {
                return;
            }
            Pod pod = living.get(random.nextInt(living.size()));
            if (PodStates.terminating(pod)) {
                pods.delete(
                        "shop",
                        pod.getMetadata().getName(),
                        DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
                return;
            }
            boolean fails = random.nextInt(4) == 0;
            ended++;
            failed += fails ? 1 : 0;
            Pod _ =
                    pods.updateStatus(
                            new PodBuilder(pod)
                                    .editOrNewStatus()
                                    .withPhase(fails ? "Failed" : "Succeeded")
                                    .endStatus()
                                    .build());
        }

        /** As people and the pod garbage collector do. */
        private void deleteAnEndedPod() throws InterruptedException {
            List<Pod> ended = storedPods().stream().filter(PodStates::finished).toList();
            if (!ended.isEmpty()) {
                Pod pod = ended.get(random.nextInt(ended.size()));
                pods.delete("shop", pod.getMetadata().getName(), DeleteOptions.DEFAULT);
            }
        }

        private void setSuspended(boolean suspended) throws InterruptedException {
            Job _ =
                    client.resource(Job.class)
                            .update(
                                    new JobBuilder(job())
                                            .editSpec()
                                            .withSuspend(suspended)
                                            .endSpec()
                                            .build());
        }

        private void look() {
            jobCache.happened(server.stored(Job.class), server.revision());
            podCache.happened(storedPods(), server.revision());
        }

        private Job job() {
            return server.stored(Job.class).getFirst();
        }

        private List<Pod> storedPods() {
            return new ArrayList<>(server.stored(Pod.class));
        }
    }
}

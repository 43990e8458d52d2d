package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.job;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.trireme.api.pod.Timestamps;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.Fence;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/** The controllers of the group batch over a whole cluster in memory. */
class JobControllersTest {
    private static final Pattern OF_JOBS = Pattern.compile("/(pods|jobs|events)(/|$)");

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void startKubelet() {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void manyPodsCompleteAJobWithAtMostFourWritesEach() {
        cluster.server.add(job("sums", 300, 100, 0));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() ->
                    assertEquals(List.of("SuccessCriteriaMet", "Complete"), conditions("sums")));

            assertEquals(300, find("sums").getStatus().getSucceeded());
            assertEquals(300, shop.created("/api/v1/namespaces/shop/pods"));
            assertTrue(writes() <= 4 * 300, () -> writes() + " writes");
        }
    }

    @Test
    void aJobFailsAndSaysWhy() {
        cluster.server.add(job("sums", 1, 1, 3));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                assertEquals(List.of("FailureTarget", "Failed"), conditions("sums"));
                assertEquals(1, find("sums").getStatus().getFailed());
                assertEquals(
                        List.of("Job has reached the specified backoff limit"),
                        shop.messages("BackoffLimitExceeded"));
            });
        }
    }

    @Test
    void podsOfADeletedJobCanGo() throws InterruptedException {
        Job job = job("sums", 3, 3, 0);
        job.getSpec().getTemplate().getMetadata().setAnnotations(null);
        cluster.server.add(job);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals(3, find("sums").getStatus().getReady()));

            cluster.client.resource(Job.class).delete("shop", "sums", DeleteOptions.DEFAULT);

            eventually(() -> assertEquals(List.of(), shop.pods()));
        }
    }

    @Test
    void aCronJobStartsWhatItMissedOnceAlthoughItsStartIsCutShort() {
        var cut = new AtomicBoolean();
        cluster.server.intercept(call -> {
            if (call.pathAndQuery().endsWith("/cronjobs/nightly/status") && !cut.getAndSet(true)) {
                throw new ApiClientException(
                        new ApiStatus(503, "ServiceUnavailable", "cut", Optional.empty()));
            }
        });
        String aMinuteAgo = Timestamps.format(Instant.now().minusSeconds(61));
        cluster.server.add(
                new CronJobBuilder()
                        .withNewMetadata()
                        .withName("nightly")
                        .withNamespace("shop")
                        .endMetadata()
                        .withNewSpec()
                        .withSchedule("* * * * *")
                        .withConcurrencyPolicy("Forbid")
                        .withNewJobTemplate()
                        .withSpec(job("", 1, 1, 0).getSpec())
                        .endJobTemplate()
                        .endSpec()
                        .withNewStatus()
                        .withLastScheduleTime(aMinuteAgo)
                        .endStatus()
                        .build());
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                var status = cluster.find(CronJob.class, "nightly").orElseThrow().getStatus();
                assertNotNull(status.getLastSuccessfulTime());
                assertEquals(List.of(), status.getActive());
                assertTrue(
                        shop.messages("SawCompletedJob").stream()
                                .allMatch(one -> one.endsWith(", condition: Complete")));
                assertFalse(shop.messages("SawCompletedJob").isEmpty());
                assertTrue(cut.get());
                assertEquals(
                        cluster.server.stored(Job.class).size(),
                        shop.created("/apis/batch/v1/namespaces/shop/jobs"));
            });
        }
    }

    @Test
    void anEndedJobGoesAfterItsTtl() {
        Job job = job("sums", 1, 1, 0);
        job.getSpec().setTtlSecondsAfterFinished(0);
        cluster.server.add(job);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                assertEquals(List.of("Job completed"), shop.messages("Completed"));
                assertTrue(cluster.find(Job.class, "sums").isEmpty());
                assertEquals(List.of(), shop.pods());
            });
        }
    }

    private Job find(String name) {
        return cluster.find(Job.class, name).orElseThrow();
    }

    private List<String> conditions(String job) {
        return find(job).getStatus().getConditions().stream().map(JobCondition::getType).toList();
    }

    /** Those of controllers: only they are fenced. */
    private long writes() {
        return cluster.server.calls().stream()
                .filter(call -> !call.readOnly() && call.headers().containsKey(Fence.HEADER))
                .filter(call -> OF_JOBS.matcher(call.pathAndQuery()).find())
                .count();
    }
}

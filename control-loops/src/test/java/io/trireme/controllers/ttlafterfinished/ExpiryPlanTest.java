package io.trireme.controllers.ttlafterfinished;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.trireme.controllers.workload.ReconcileTime;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

class ExpiryPlanTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:01:00Z");

    /** A Job whose condition has been True for a minute. */
    @ParameterizedTest
    @CsvSource({
        "Complete, 90, false, 30",
        "Failed, 60, false, 0",
        "Complete, 0, false, -60",
        "Complete, 0, true,",
        "Complete, , false,",
        "SuccessCriteriaMet, 0, false,"
    })
    void endedJobsStayForTheirTtl(String condition, Integer ttl, boolean deleted, Long seconds) {
        var job =
                new JobBuilder()
                        .withNewMetadata()
                        .withDeletionTimestamp(deleted ? NOW.toString() : null)
                        .endMetadata()
                        .withNewSpec()
                        .withTtlSecondsAfterFinished(ttl)
                        .endSpec()
                        .withNewStatus()
                        .addNewCondition()
                        .withType(condition)
                        .withStatus("True")
                        .withLastTransitionTime("2026-01-01T00:00:00Z")
                        .endCondition()
                        .endStatus()
                        .build();

        assertEquals(
                Optional.ofNullable(seconds).map(Duration::ofSeconds),
                ExpiryPlan.remaining(job, ReconcileTime.at(NOW)));
    }
}

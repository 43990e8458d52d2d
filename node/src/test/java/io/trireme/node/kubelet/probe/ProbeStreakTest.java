package io.trireme.node.kubelet.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.api.model.ProbeBuilder;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class ProbeStreakTest {
    @Test
    void onlyEqualResultsInARowReachAThreshold() {
        var streak =
                new ProbeStreak(
                        new ProbeBuilder().withSuccessThreshold(2).withFailureThreshold(2).build());
        var results = new ArrayList<String>();
        for (String outcome :
                "FAILURE SUCCESS FAILURE UNKNOWN FAILURE SUCCESS SUCCESS".split(" ", -1)) {
            results.add(
                    streak.add(CheckResult.Outcome.valueOf(outcome))
                            .map(String::valueOf)
                            .orElse("-"));
        }
        assertEquals("- - - - false - true", String.join(" ", results));
    }

    @Test
    void firstReadinessFailuresAreRetriedQuicklyButNotForEver() {
        var retries = new QuickRetries(Duration.ofSeconds(10));
        var pauses = new ArrayList<Long>();
        while (retries.retry(CheckResult.failure("connection refused"))) {
            pauses.add(retries.pause().toMillis());
        }
        assertEquals(List.of(100L, 200L, 400L, 800L, 1600L), pauses);
        assertFalse(retries.retry(CheckResult.failure("connection refused")));
    }
}

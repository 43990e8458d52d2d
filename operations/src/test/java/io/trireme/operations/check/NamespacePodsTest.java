package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

final class NamespacePodsTest {
    @Test
    void onlyAnOldNamespaceOfACheckIsAbandoned() {
        assertTrue(isAbandoned("trireme-check-1", "2026-01-01T11:59:59Z"));
        assertFalse(isAbandoned("trireme-check-1", "2026-01-01T12:00:01Z"));
        assertFalse(isAbandoned("production", "2026-01-01T11:59:59Z"));
    }

    @Test
    void latestFailureIsReported() {
        var events =
                Stream.of("10", "30", "20")
                        .map(second ->
                                new EventBuilder()
                                        .withReason("FailedMount")
                                        .withMessage(second)
                                        .withLastTimestamp("2026-01-01T12:00:" + second + "Z")
                                        .build())
                        .toList();
        assertEquals(Optional.of("last warning: 30"), NamespacePods.findLastFailure(events));
    }

    private static boolean isAbandoned(String name, String created) {
        return NamespacePods.isAbandoned(
                new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withCreationTimestamp(created)
                        .addToLabels(CheckPods.LABEL, "trireme-check-1")
                        .endMetadata()
                        .build(),
                Instant.parse("2026-01-01T12:00:00Z"));
    }
}

package io.trireme.deploy.check;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;

import org.junit.jupiter.api.Test;

import java.time.Instant;

final class NamespacePodsTest {
    @Test
    void onlyAnOldNamespaceOfACheckIsAbandoned() {
        assertTrue(isAbandoned("trireme-check-1", "2026-01-01T11:59:59Z"));
        assertFalse(isAbandoned("trireme-check-1", "2026-01-01T12:00:01Z"));
        assertFalse(isAbandoned("production", "2026-01-01T11:59:59Z"));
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

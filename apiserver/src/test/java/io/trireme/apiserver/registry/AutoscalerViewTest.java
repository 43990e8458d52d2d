package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.JsonNodeFactory;

final class AutoscalerViewTest {
    /** The controller relies on both. */
    @Test
    void behaviorFromAnAnnotationGetsRulesForBothDirections() {
        var written = JsonNodeFactory.instance.objectNode();
        written.putObject("spec").put("maxReplicas", 3);
        written.putObject("metadata")
                .putObject("annotations")
                .put(
                        "autoscaling.alpha.kubernetes.io/behavior",
                        "{\"ScaleUp\":{},\"ScaleDown\":null}");

        var behavior = AutoscalerView.INSTANCE.stored(written).at("/spec/behavior");

        assertEquals(2, behavior.at("/scaleUp/policies").size());
        assertEquals(1, behavior.at("/scaleDown/policies").size());
    }
}

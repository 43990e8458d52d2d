package io.trireme.controllers.ttl;

import io.fabric8.kubernetes.api.model.Node;

import java.util.List;
import java.util.Optional;

/** For how many seconds kubelets may keep objects. The numbers are those of Kubernetes. */
final class TtlPlan {
    static final String ANNOTATION = "node.alpha.kubernetes.io/ttl";

    /**
     * Steps overlap, so that a node that comes and goes does not change all the others each time.
     */
    private record Step(int nodesMin, int nodesMax, String seconds) {
        boolean fits(int nodes) {
            return nodesMin <= nodes && nodes <= nodesMax;
        }
    }

    private static final List<Step> STEPS =
            List.of(
                    new Step(0, 100, "0"),
                    new Step(90, 500, "15"),
                    new Step(450, 1000, "30"),
                    new Step(900, 2000, "60"),
                    new Step(1800, Integer.MAX_VALUE, "300"));

    private TtlPlan() {}

    /**
     * The value that a node's annotation has to get; empty when it may stay.
     *
     * @param nodes how many there are
     */
    static Optional<String> of(Node node, int nodes) {
        var annotations = node.getMetadata().getAnnotations();
        String present = annotations == null ? null : annotations.get(ANNOTATION);
        List<String> fitting =
                STEPS.stream().filter(step -> step.fits(nodes)).map(Step::seconds).toList();
        return fitting.contains(present) ? Optional.empty() : Optional.of(fitting.getFirst());
    }

    /** Whether one node more or less than this makes other values fit. */
    static boolean isStep(int nodes) {
        return STEPS.stream()
                .anyMatch(step ->
                        Math.abs(nodes - step.nodesMin()) <= 1
                                || Math.abs((long) nodes - step.nodesMax()) <= 1);
    }
}

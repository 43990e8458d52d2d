package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnExitCodesRequirement;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a Job's {@code podFailurePolicy} makes of a failed pod (KEP-3329): the first rule that
 * matches decides, and without one the failure counts.
 *
 * @param message why the Job has to fail; empty for other actions
 */
record PodFailure(Action action, String message) {
    enum Action {
        COUNT,
        IGNORE,
        FAIL_INDEX,
        FAIL_JOB
    }

    private static final PodFailure COUNTED = new PodFailure(Action.COUNT, "");

    /** Whether it counts towards the back-off limits. */
    boolean counts() {
        return action != Action.IGNORE;
    }

    /**
     * @param policy null for none
     */
    static PodFailure of(PodFailurePolicy policy, Pod pod) {
        if (policy == null || policy.getRules() == null) {
            return COUNTED;
        }
        List<PodFailurePolicyRule> rules = policy.getRules();
        for (int i = 0; i < rules.size(); i++) {
            Optional<String> match = match(rules.get(i), pod);
            if (match.isPresent()) {
                return act(rules.get(i).getAction(), match.get(), i);
            }
        }
        return COUNTED;
    }

    private static PodFailure act(String action, String what, int rule) {
        return switch (action) {
            case "Ignore" -> new PodFailure(Action.IGNORE, "");
            case "FailIndex" -> new PodFailure(Action.FAIL_INDEX, "");
            case "FailJob" ->
                    new PodFailure(
                            Action.FAIL_JOB, what + " matching FailJob rule at index " + rule);
            // Count; validation admits no other.
            default -> COUNTED;
        };
    }

    /** What of the pod matches a rule, in words; empty if nothing does. */
    private static Optional<String> match(PodFailurePolicyRule rule, Pod pod) {
        String name = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
        if (rule.getOnExitCodes() != null) {
            return statuses(pod)
                    .filter(one -> matches(rule.getOnExitCodes(), one))
                    .findFirst()
                    .map(one ->
                            "Container %s for pod %s failed with exit code %d"
                                    .formatted(one.getName(), name, exitCode(one)));
        }
        return conditions(pod)
                .filter(one -> matches(rule, one))
                .findFirst()
                .map(one -> "Pod %s has condition %s".formatted(name, one.getType()));
    }

    private static Stream<ContainerStatus> statuses(Pod pod) {
        if (pod.getStatus() == null) {
            return Stream.empty();
        }
        return Stream.concat(
                orEmpty(pod.getStatus().getContainerStatuses()),
                orEmpty(pod.getStatus().getInitContainerStatuses()));
    }

    private static Stream<PodCondition> conditions(Pod pod) {
        return pod.getStatus() == null ? Stream.empty() : orEmpty(pod.getStatus().getConditions());
    }

    private static <T> Stream<T> orEmpty(List<T> list) {
        return list == null ? Stream.empty() : list.stream();
    }

    /** The exit code of a container that has ended; 0 while it has not. */
    private static int exitCode(ContainerStatus status) {
        return status.getState() == null || status.getState().getTerminated() == null
                ? 0
                : status.getState().getTerminated().getExitCode();
    }

    private static boolean matches(
            PodFailurePolicyOnExitCodesRequirement codes, ContainerStatus status) {
        int exitCode = exitCode(status);
        if (exitCode == 0
                || (codes.getContainerName() != null
                        && !codes.getContainerName().equals(status.getName()))) {
            return false;
        }
        return codes.getValues().contains(exitCode) == codes.getOperator().equals("In");
    }

    private static boolean matches(PodFailurePolicyRule rule, PodCondition condition) {
        return orEmpty(rule.getOnPodConditions())
                .anyMatch(pattern ->
                        pattern.getType().equals(condition.getType())
                                && pattern.getStatus().equals(condition.getStatus()));
    }
}

package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.api.pod.PodStates;
import io.trireme.client.json.ObjectCodec;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The kubelet's own decision to end a pod, which then fails.
 *
 * @param gracePeriodMax shortens the pod's grace period
 * @param disruption whether the pod is not at fault, and gets the condition DisruptionTarget
 */
public record Termination(Problem why, Duration gracePeriodMax, boolean disruption) {
    public static final String EVICTED = "Evicted";
    private static final String TERMINATED = "Terminated";
    private static final String PREEMPTING = "Preempting";
    private static final String CONDITION = "DisruptionTarget";

    public static Termination overLimit(String message) {
        return new Termination(new Problem(EVICTED, message), Duration.ZERO, false);
    }

    public static Termination underPressure(String message, Duration gracePeriodMax) {
        return new Termination(new Problem(EVICTED, message), gracePeriodMax, true);
    }

    public static Termination forCriticalPod(Pod victim) {
        return new Termination(
                new Problem(PREEMPTING, "Preempted in order to admit critical pod"),
                PodPlan.gracePeriod(victim),
                true);
    }

    public static Termination forShutdown(Duration gracePeriodMax) {
        return new Termination(
                new Problem(
                        TERMINATED, "Pod was terminated in response to imminent node shutdown."),
                gracePeriodMax,
                true);
    }

    /**
     * Fails a pod whose interrupted container would not run again in a new sandbox. Otherwise exit
     * code 0 after SIGTERM would count as success.
     */
    public static Optional<Termination> findForStaleSandbox(Pod pod, RuntimePod runtime) {
        String policy = requireNonNullElse(pod.getSpec().getRestartPolicy(), "Always");
        boolean interrupted =
                PodContainer.of(pod).stream()
                        .filter(container -> container.role() != PodContainer.Role.EPHEMERAL)
                        .filter(container -> container.restartPolicy(policy).equals("Never"))
                        .flatMap(container -> runtime.findLatest(container.name()).stream())
                        .anyMatch(ContainerInstance::alive);
        if (!interrupted || policy.equals("Always") || PodStates.terminating(pod)) {
            return Optional.empty();
        }
        var why =
                new Problem(TERMINATED, "Pod was terminated because the node's pod CIDR changed.");
        return Optional.of(new Termination(why, PodPlan.gracePeriod(pod), true));
    }

    /** The termination that an earlier run of the agent reported, but did not finish. */
    public static Optional<Termination> findUnfinished(Pod pod) {
        String reason = requireNonNullElse(pod.getStatus().getReason(), "");
        if (PodStates.finished(pod) || !Set.of(EVICTED, TERMINATED, PREEMPTING).contains(reason)) {
            return Optional.empty();
        }
        return Optional.of(
                new Termination(
                        new Problem(reason, pod.getStatus().getMessage()),
                        PodPlan.gracePeriod(pod),
                        false));
    }

    /** The pod with the shortened grace period, which is at least a second. */
    public Pod limitGracePeriod(Pod pod) {
        long seconds = Math.max(1, gracePeriodMax.toSeconds());
        if (PodPlan.gracePeriod(pod).toSeconds() <= seconds) {
            return pod;
        }
        Pod limited = ObjectCodec.copy(pod);
        limited.getMetadata().setDeletionGracePeriodSeconds(seconds);
        return limited;
    }

    /** Adds DisruptionTarget to a computed status, by which a Job ignores the failure. */
    public void mark(PodStatus status, PodStatus previous, Instant now) {
        if (!disruption) {
            return;
        }
        var condition = new PodCondition();
        condition.setType(CONDITION);
        condition.setStatus("True");
        condition.setReason("TerminationByKubelet");
        condition.setMessage(why.message());
        condition.setObservedGeneration(status.getObservedGeneration());
        condition.setLastTransitionTime(
                previous.getConditions().stream()
                        .filter(old ->
                                CONDITION.equals(old.getType()) && "True".equals(old.getStatus()))
                        .map(PodCondition::getLastTransitionTime)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString()));
        status.getConditions().addFirst(condition);
    }
}

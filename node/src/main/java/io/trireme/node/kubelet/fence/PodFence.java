package io.trireme.node.kubelet.fence;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.task.Deadline;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One pod's use of the node's fence. For its worker only. */
public final class PodFence {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration SLOW_POLL = Duration.ofMillis(500);

    /** Every first start waits for a renewal, which is not worth an Event. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final NodeFence fence;
    private final NodeContext context;
    private final Wakeup worker;
    private Optional<Deadline> quietUntil = Optional.empty();
    private String reported = "";

    public PodFence(NodeFence fence, NodeContext context, Wakeup worker) {
        this.fence = fence;
        this.context = context;
        this.worker = worker;
    }

    /**
     * Follows the pod's annotation. A static pod belongs to its node, and is never fenced.
     *
     * @param gone whether the pod is gone from the API
     */
    public void update(Pod pod, boolean gone) {
        String uid = pod.getMetadata().getUid();
        if (isOver(pod, gone)) {
            return;
        }
        if (FencedPods.isRequested(pod) && !PodOrigin.isStatic(uid)) {
            fence.request(pod);
        } else {
            fence.withdraw(uid);
        }
    }

    /**
     * Takes a pod whose processes and volumes are gone out of the fence, if it cannot run again.
     */
    public void released(Pod pod, boolean gone) {
        if (isOver(pod, gone)) {
            fence.end(pod.getMetadata().getUid());
        }
    }

    public boolean covers(Pod pod) {
        return fence.covers(pod.getMetadata().getUid());
    }

    private static boolean isOver(Pod pod, boolean gone) {
        return gone || PodStates.finished(pod);
    }

    /**
     * Removes the starts from a plan, unless the Lease is valid and the pod is still this node's. A
     * start that is delayed beyond the deadline fails, because the sandbox has been killed.
     */
    public List<PodAction> restrict(Pod pod, List<PodAction> plan) throws InterruptedException {
        String uid = pod.getMetadata().getUid();
        if (!fence.covers(uid) || plan.stream().noneMatch(PodFence::starts)) {
            return plan;
        }
        Optional<String> obstacle = fence.findObstacle(uid);
        if (obstacle.isEmpty()) {
            obstacle = findOwnershipProblem(pod).or(() -> fence.findObstacle(uid));
        }
        if (obstacle.isEmpty()) {
            quietUntil = Optional.empty();
            reported = "";
            return plan;
        }
        waitFor(pod, obstacle.get());
        return plan.stream().filter(action -> !starts(action)).toList();
    }

    private static boolean starts(PodAction action) {
        return action instanceof PodAction.RunSandbox
                || action instanceof PodAction.Start
                || action instanceof PodAction.Resume;
    }

    /** Reads the pod linearizably, because the worker's copy may come from a stale cache. */
    private Optional<String> findOwnershipProblem(Pod pod) throws InterruptedException {
        try {
            return context.client()
                            .resource(Pod.class)
                            .find(ObjectKey.of(pod))
                            .filter(now ->
                                    now.getMetadata().getUid().equals(pod.getMetadata().getUid()))
                            .filter(now -> PodStates.node(now).equals(context.nodeName()))
                            .filter(PodStates::active)
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of("the pod has been deleted");
        } catch (ApiClientException | ApiUnreachableException e) {
            return Optional.of(
                    "cannot confirm that the pod is still this node's: " + e.getMessage());
        }
    }

    private void waitFor(Pod pod, String obstacle) {
        quietUntil = quietUntil.or(() -> Optional.of(Deadline.in(QUIET)));
        boolean lasting = quietUntil.orElseThrow().passed();
        worker.signalAfter(lasting ? SLOW_POLL : POLL);
        if (lasting && !obstacle.equals(reported)) {
            reported = obstacle;
            context.events().warning(pod, "Fenced", "The fenced pod may not run: " + obstacle);
        }
    }
}

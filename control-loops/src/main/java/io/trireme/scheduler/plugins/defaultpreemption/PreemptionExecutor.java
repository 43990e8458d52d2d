package io.trireme.scheduler.plugins.defaultpreemption;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.ApiClientException;
import io.trireme.client.PatchType;
import io.trireme.client.informer.Informer;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.PodInfo;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The writes of preemptions, each on a thread of its own. Every write names its pod's uid. */
final class PreemptionExecutor {
    private static final Duration CACHE_WAIT_MAX = Duration.ofSeconds(30);

    /** The preemptor is activated after a failure, which bypasses the queue's backoff. */
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);

    private final Handle handle;
    private final Informer<Pod> pods;

    /** By the preemptor's uid: whether the pod was held back and has to be activated. */
    private final Map<String, Boolean> running = new ConcurrentHashMap<>();

    PreemptionExecutor(Handle handle, Informer<Pod> pods) {
        this.handle = handle;
        this.pods = pods;
    }

    /** Whether a preemption for the pod is running. If so, the pod is activated when it ends. */
    boolean holdsBack(PodInfo preemptor) {
        return running.computeIfPresent(preemptor.uid(), (_, _) -> true) != null;
    }

    void start(PodInfo preemptor, Candidate candidate) {
        // Reject on the scheduling thread, where a victim cannot have left its node since the dry
        // run.
        var bound = new ArrayList<Victim>();
        for (Victim victim : candidate.running()) {
            if (rejectIfWaiting(victim)) {
                handle.events()
                        .normal(
                                victim.info().pod(),
                                "Preempted",
                                message(preemptor, candidate.node())
                                        + " (in kube-scheduler memory).");
            } else {
                bound.add(victim);
            }
        }
        running.put(preemptor.uid(), false);
        try {
            handle.runAsync(
                    "preemption for " + preemptor.key(),
                    () -> run(preemptor, candidate.node(), bound));
        } catch (IllegalStateException e) {
            running.remove(preemptor.uid());
            throw e;
        }
    }

    private void run(PodInfo preemptor, String node, List<Victim> victims)
            throws InterruptedException {
        boolean done = false;
        try {
            preempt(preemptor, node, victims);
            done = true;
        } catch (RuntimeException e) {
            Thread.sleep(FAILURE_PAUSE);
            throw e;
        } finally {
            if (Boolean.TRUE.equals(running.remove(preemptor.uid())) || !done) {
                handle.activate(preemptor.key());
            }
        }
    }

    private void preempt(PodInfo preemptor, String node, List<Victim> victims)
            throws InterruptedException {
        var nomination = JsonNodeFactory.instance.objectNode();
        nomination.put("nominatedNodeName", node);
        Optional<Pod> nominated = patchStatus(preemptor, nomination);
        if (nominated.filter(PreemptionExecutor::needsNode).isEmpty()) {
            return;
        }
        var marked = new ArrayList<Pod>();
        for (Victim victim : victims) {
            patchStatus(victim.info(), mark(victim)).ifPresent(marked::add);
        }
        for (Pod victim : marked) {
            if (handle.client().resource(Pod.class).delete(victim)) {
                handle.events().normal(victim, "Preempted", message(preemptor, node));
            }
        }
        awaitCache(marked);
    }

    private static String message(PodInfo preemptor, String node) {
        return "Preempted by pod " + preemptor.uid() + " on node " + node;
    }

    private static boolean needsNode(Pod pod) {
        return PodStates.node(pod).isEmpty() && PodStates.active(pod);
    }

    /** A victim that waits for volumes or devices is not bound yet, and only loses its place. */
    private boolean rejectIfWaiting(Victim victim) {
        return handle.findWaitingPod(victim.info().uid())
                .filter(waiting -> waiting.reject("DefaultPreemption", "preempted"))
                .isPresent();
    }

    private ObjectNode mark(Victim victim) {
        var status = JsonNodeFactory.instance.objectNode();
        status.putArray("conditions")
                .addObject()
                .put("type", Victim.CONDITION)
                .put("status", "True")
                .put("reason", Victim.REASON)
                .put(
                        "message",
                        handle.profileName() + ": preempting to accommodate a higher priority pod")
                .put("observedGeneration", victim.info().pod().getMetadata().getGeneration())
                .put("lastTransitionTime", Timestamps.format(handle.clock().instant()));
        return status;
    }

    /** Empty if the pod is gone. */
    private Optional<Pod> patchStatus(PodInfo pod, ObjectNode status) throws InterruptedException {
        var patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("uid", pod.uid());
        patch.set("status", status);
        try {
            return Optional.of(
                            handle.client()
                                    .resource(Pod.class)
                                    .patchStatus(pod.key(), PatchType.STRATEGIC_MERGE, patch))
                    .filter(written -> pod.uid().equals(written.getMetadata().getUid()));
        } catch (ApiClientException e) {
            if (e.isNotFound()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** The preemptor's next attempt has to see the marks, or it might choose other victims. */
    private void awaitCache(List<Pod> written) throws InterruptedException {
        for (Pod pod : written) {
            if (!pods.awaitRevision(pod.getMetadata().getResourceVersion(), CACHE_WAIT_MAX)) {
                throw new IllegalStateException("timed out waiting for the pod cache");
            }
        }
    }
}

package io.trireme.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;

import tools.jackson.databind.json.JsonMapper;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Says on a pod that it found no node, and why. That it has one is said by the API server. */
record PodScheduledCondition(ApiClient client, InstantSource clock) {
    private static final String TYPE = "PodScheduled";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * @return whether the condition said something else before
     */
    boolean refuse(Pod pod, String message) throws InterruptedException {
        Optional<PodCondition> before = PodStates.condition(pod, TYPE);
        if (before.filter(one -> message.equals(one.getMessage())).isPresent()) {
            return false;
        }
        var status = JSON.createObjectNode();
        var condition =
                status.putObject("status")
                        .putArray("conditions")
                        .addObject()
                        .put("type", TYPE)
                        .put("status", "False")
                        .put("reason", "Unschedulable")
                        .put("message", message);
        if (before.filter(one -> "False".equals(one.getStatus())).isEmpty()) {
            condition.put(
                    "lastTransitionTime",
                    clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        }
        client.resource(Pod.class)
                .patchStatus(ObjectKey.of(pod), PatchType.STRATEGIC_MERGE, status);
        return true;
    }
}

package io.trireme.chaostests.controllers;

import tools.jackson.databind.JsonNode;

/**
 * What the rules ask of a pod.
 *
 * @param owner name of its controller; empty if it has none
 * @param going whether it is being deleted
 * @param finished whether its containers have ended for good
 * @param served whether it was ever ready: a node that is silent for a while makes no pod less made
 */
record PodState(String name, String owner, boolean going, boolean finished, boolean served) {
    static PodState of(JsonNode pod, boolean servedBefore) {
        String phase = pod.path("status").path("phase").asString("");
        return new PodState(
                pod.path("metadata").path("name").asString(),
                owner(pod),
                pod.path("metadata").has("deletionTimestamp"),
                phase.equals("Succeeded") || phase.equals("Failed"),
                servedBefore || ready(pod));
    }

    private static String owner(JsonNode pod) {
        return pod.path("metadata")
                .path("ownerReferences")
                .valueStream()
                .filter(owner -> owner.path("controller").asBoolean(false))
                .map(owner -> owner.path("name").asString())
                .findFirst()
                .orElse("");
    }

    private static boolean ready(JsonNode pod) {
        return pod.path("status")
                .path("conditions")
                .valueStream()
                .anyMatch(condition ->
                        condition.path("type").asString("").equals("Ready")
                                && condition.path("status").asString("").equals("True"));
    }

    /** Its controller counts on it. */
    boolean active() {
        return !going && !finished;
    }

    /** It serves clients. */
    boolean serves() {
        return active() && served;
    }
}

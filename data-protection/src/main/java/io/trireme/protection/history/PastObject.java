package io.trireme.protection.history;

import io.trireme.apiserver.registry.object.Undecryptable;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The facts about an archived object that decide whether it comes back.
 *
 * @param volume of a claim; otherwise empty
 * @param claim the namespace and name of a volume's claim; otherwise empty
 * @param selects whether it is a Service with a selector
 * @param workload the UID of the workload of which it is a revision
 * @param reasonLeft why it does not come back with a namespace or an owner, by its own content
 */
record PastObject(
        ObjectId id,
        String uid,
        List<Owner> owners,
        String volume,
        String claim,
        boolean selects,
        Optional<String> workload,
        Optional<String> reasonLeft) {
    static final String TERMINATING = "they were already being deleted";
    static final String UNDECRYPTABLE = "no key decrypts them";
    static final String BY_CONTROLLERS = "controllers create them again";

    /** Their controllers would create them empty, or with other values. */
    private static final Set<String> HOLD_DATA = Set.of("secrets", "persistentvolumeclaims");

    record Owner(String uid, String apiVersion, String kind) {
        boolean isPod() {
            return apiVersion.equals("v1") && kind.equals("Pod");
        }
    }

    static PastObject of(ObjectId id, JsonNode object) {
        return new PastObject(
                id,
                object.at("/metadata/uid").asString(""),
                object.at("/metadata/ownerReferences")
                        .valueStream()
                        .map(one ->
                                new Owner(
                                        one.path("uid").asString(""),
                                        one.path("apiVersion").asString(""),
                                        one.path("kind").asString("")))
                        .toList(),
                id.is("persistentvolumeclaims") ? object.at("/spec/volumeName").asString("") : "",
                id.is("persistentvolumes") ? VolumeData.claimOf(object) : "",
                id.is("services") && !object.at("/spec/selector").isEmpty(),
                Rollouts.findWorkload(id.resource().toString(), object),
                findReasonLeft(id, object));
    }

    private static Optional<String> findReasonLeft(ObjectId id, JsonNode object) {
        JsonNode metadata = object.path("metadata");
        if (metadata.path("annotations").has(Undecryptable.ANNOTATION)) {
            return Optional.of(UNDECRYPTABLE);
        }
        if (metadata.has("deletionTimestamp")) {
            return Optional.of(TERMINATING);
        }
        if (id.is("jobs.batch")
                && metadata.path("ownerReferences")
                        .valueStream()
                        .anyMatch(owner -> owner.path("kind").asString("").equals("CronJob"))) {
            return Optional.of("their CronJob starts only its future runs");
        }
        boolean controlled =
                metadata.path("ownerReferences")
                        .valueStream()
                        .anyMatch(owner -> owner.path("controller").asBoolean(false));
        if ((controlled && !HOLD_DATA.contains(id.resource().toString()))
                || id.is("leases.coordination.k8s.io")
                || (id.is("configmaps") && id.name().equals("kube-root-ca.crt"))) {
            return Optional.of(BY_CONTROLLERS);
        }
        if (id.is("certificatesigningrequests.certificates.k8s.io")) {
            return Optional.of("they would be requests in your name");
        }
        if (id.is("pods") && object.at("/status/phase").asString("").matches("Succeeded|Failed")) {
            return Optional.of("they had finished");
        }
        return Optional.empty();
    }
}

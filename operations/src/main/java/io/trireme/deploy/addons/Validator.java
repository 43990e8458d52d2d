package io.trireme.deploy.addons;

import io.trireme.client.ApiClientException;
import io.trireme.deploy.addons.Applier.Target;

import java.util.Optional;

/** The check of a plan's objects by the API server's dry run. */
final class Validator {
    private static final String STAND_IN = "trireme-dry-run";

    private final Ownership ownership;
    private final DynamicClient client;
    private final String manager;
    private boolean stopped;
    private int skipped;

    Validator(Ownership ownership, DynamicClient client, String manager) {
        this.manager = manager;
        this.ownership = ownership;
        this.client = client;
    }

    /** The name under which an object is tried while the one that it replaces still exists. */
    static ObjectRef standIn(ObjectRef object) {
        return new ObjectRef(object.group(), object.kind(), object.namespace(), STAND_IN);
    }

    /** An apply reports a field that the schema lacks with 500. */
    static boolean isSchemaError(ApiClientException e) {
        return e.getMessage().startsWith("failed to create typed patch object");
    }

    /**
     * Returns why the object is invalid. Other rejections do not count, because the add-on's
     * earlier objects may remove their cause.
     *
     * @param replaces whether an object of that name will be deleted first
     */
    Optional<ApiClientException> findFault(Target target, boolean replaces)
            throws InterruptedException {
        if (stopped) {
            skip();
            return Optional.empty();
        }
        ObjectRef object = target.object();
        boolean moved = !object.namespace().isEmpty() && !client.hasNamespace(object.namespace());
        object = moved ? object.inNamespace("default") : object;
        try {
            if ((moved || replaces) && client.find(target.resource(), object).isPresent()) {
                object = standIn(object);
            }
            client.dryRun(
                    target.resource(), object, ownership.mark(target.manifest(), object), manager);
        } catch (ApiClientException e) {
            boolean policy =
                    e.getMessage().matches("(?s).*(admission webhook|AdmissionPolicy ').*");
            if (isSchemaError(e) || (!policy && (e.isInvalid() || e.code() == 400))) {
                return Optional.of(e);
            }
            // A webhook that hangs would cost its timeout for each further object.
            stopped = e.code() >= 500;
            skip();
        }
        return Optional.empty();
    }

    void skip() {
        skipped++;
    }

    Optional<String> findNote() {
        return skipped == 0
                ? Optional.empty()
                : Optional.of(
                        "Not validated, because their CRD is not in place or admission rejected the dry run: %d of the objects."
                                .formatted(skipped));
    }
}

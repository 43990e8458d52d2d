package io.trireme.operations.addons;

import io.trireme.client.ApiClientException;
import io.trireme.operations.addons.Change.Step;
import io.trireme.operations.addons.DynamicClient.Address;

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
    static Address standIn(Address address) {
        ObjectRef object = address.object();
        return address.at(
                new ObjectRef(object.group(), object.kind(), object.namespace(), STAND_IN));
    }

    /** Whether an apply failed because a Job's template cannot be changed. */
    static boolean needsReplacing(ObjectRef object, ApiClientException e) {
        return object.hasKind("Job.batch")
                && e.isInvalid()
                && e.getMessage().contains("field is immutable");
    }

    /** An apply reports a field that the schema lacks with 500. */
    static boolean isSchemaError(ApiClientException e) {
        return e.getMessage().startsWith("failed to create typed patch object");
    }

    /**
     * Returns the step to show instead, if the object cannot simply be applied.
     *
     * @param redefined whether the change also changes the CRD of the object's kind
     */
    Optional<Step> check(Manifest manifest, String namespace, boolean redefined)
            throws InterruptedException {
        ObjectRef written = manifest.written();
        Optional<Address> address = client.locate(manifest.apiVersion(), written, namespace);
        if (address.isEmpty() && Stage.of(written) != Stage.CUSTOM_RESOURCES) {
            return Optional.of(Step.invalid(manifest, written, manifest.describeMissingKind()));
        }
        if (address.isEmpty() || redefined || stopped) {
            skipped++;
            return Optional.empty();
        }
        ObjectRef object = address.get().object();
        Optional<ApiClientException> fault = findFault(manifest, address.get());
        // Helm replaces no Job.
        if (ownership.releaseNamespace().isEmpty()
                && fault.filter(e -> needsReplacing(object, e)).isPresent()) {
            fault = findFault(manifest, standIn(address.get()));
            if (fault.isEmpty()) {
                return Optional.of(Step.of("replace", object, "it runs again"));
            }
        }
        return fault.map(e -> Step.invalid(manifest, object, e.getMessage()));
    }

    /**
     * Returns why the object is invalid. Other rejections do not count, because the add-on's
     * earlier objects may remove their cause.
     */
    private Optional<ApiClientException> findFault(Manifest manifest, Address address)
            throws InterruptedException {
        ObjectRef object = address.object();
        try {
            if (!object.namespace().isEmpty() && !client.hasNamespace(object.namespace())) {
                Address moved = address.at(object.inNamespace("default"));
                address = client.find(moved).isPresent() ? standIn(moved) : moved;
            }
            client.dryRun(address, ownership.mark(manifest, address.object()), manager);
        } catch (ApiClientException e) {
            boolean policy =
                    e.getMessage().matches("(?s).*(admission webhook|AdmissionPolicy ').*");
            if (isSchemaError(e) || (!policy && (e.isInvalid() || e.code() == 400))) {
                return Optional.of(e);
            }
            // A webhook that hangs would cost its timeout for each further object.
            stopped = e.code() >= 500;
            skipped++;
        }
        return Optional.empty();
    }

    Optional<String> findNote() {
        return Optional.of(skipped)
                .filter(count -> count > 0)
                .map(
                        "Not validated, because their CRD is not in place or admission rejected the dry run: %d of the objects."
                                ::formatted);
    }
}

package io.trireme.api.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.apply.ApplyOutcome.Applied;
import io.trireme.api.apply.ApplyOutcome.Conflicts;
import io.trireme.api.codec.Json;
import io.trireme.api.schema.Schema;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Server-side apply: KEP-555, with Kubernetes' structured merge. */
public final class ServerSideApply {
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    /** The manager whose earlier client-side applies count as its own. */
    private static final String KUBECTL = "kubectl";

    private final ObjectNode live;
    private final ObjectNode config;
    private final Schema schema;
    private final ApplyOptions options;
    private final ObjectVersions versions;

    private ServerSideApply(
            ObjectNode live,
            ObjectNode config,
            Schema schema,
            ApplyOptions options,
            ObjectVersions versions) {
        this.live = live;
        this.config = config;
        this.schema = schema;
        this.options = options;
        this.versions = versions;
    }

    /**
     * Applies the config.
     *
     * @param live as stored, empty to create
     * @param config as sent; what it leaves out, the manager gives up
     * @throws ApiStatusException 400 for another version or managedFields in the config, 500 where
     *     the config does not fit the schema, as Kubernetes answers
     */
    public static ApplyOutcome apply(
            Optional<ObjectNode> live, ObjectNode config, Schema schema, ApplyOptions options) {
        return apply(live, config, schema, options, ObjectVersions.ALIKE);
    }

    /**
     * As above, to an object whose managers wrote it in several versions.
     *
     * @param versions the other versions of the object
     */
    public static ApplyOutcome apply(
            Optional<ObjectNode> live,
            ObjectNode config,
            Schema schema,
            ApplyOptions options,
            ObjectVersions versions) {
        requireAppliable(config, options);
        AppliedObjectCheck.require(config, schema);
        var applied = config.deepCopy();
        if (applied.get("metadata") instanceof ObjectNode metadata
                && metadata.path("creationTimestamp").isNull()) {
            metadata.remove("creationTimestamp");
        }
        var old = live.orElseGet(config::objectNode);
        var run = new ServerSideApply(Owners.strip(old), applied, schema, options, versions);
        return run.apply(old);
    }

    /**
     * An object with all that a config says of it, whoever owns what.
     *
     * @throws ApiStatusException 500 where the config does not fit the schema
     */
    public static ObjectNode merge(ObjectNode object, ObjectNode config, Schema schema) {
        AppliedObjectCheck.require(config, schema);
        return (ObjectNode) TreeMerge.merge(object, config, Optional.of(schema));
    }

    private static void requireAppliable(ObjectNode config, ApplyOptions options) {
        var version = config.path("apiVersion").asString("");
        if (!version.equals(options.version().toString())) {
            throw refused(
                    "Incorrect version specified in apply patch. Specified patch version: "
                            + version
                            + ", expected: "
                            + options.version());
        }
        var managedFields = config.path("metadata").path("managedFields");
        if (!managedFields.isMissingNode() && !managedFields.isNull()) {
            throw refused("metadata.managedFields must be nil");
        }
    }

    private static ApiStatusException refused(String message) {
        return new ApiStatusException(ApiStatus.badRequest(message));
    }

    private ApplyOutcome apply(ObjectNode stored) {
        var owners = startingOwners(stored);
        owners.reconcile(versions);
        var id = ManagerEntry.Id.applier(options.manager(), options.subresource());
        var last = owners.find(id);
        var version = options.version().toString();
        var time = last.map(ManagerEntry::time).orElse("");
        var applied = OwnedPaths.of(config, Optional.of(schema));
        owners.put(new ManagerEntry(id, version, time, applied.without(options.fieldsPutBack())));
        var merged = (ObjectNode) TreeMerge.merge(live, config, Optional.of(schema));
        var result =
                last.isEmpty()
                        ? merged
                        : new AppliedPruning(merged, schema, version, versions)
                                .without(last.get(), applied, owners);
        var comparison = comparison(live, result);
        var conflicts = conflicts(owners, id, comparison);
        if (!options.force() && !conflicts.isEmpty()) {
            return new Conflicts(ApplyConflict.status(conflicts));
        }
        comparison.takeFrom(
                owners.all().stream().filter(other -> !other.id().equals(id)).toList(), owners);
        // An apply that changes no value changes owners alone, and those without a new time.
        if (!live.equals(ServerSideApply::compareScalars, result)) {
            owners.find(id).ifPresent(own -> owners.put(own.withTime(options.time())));
        }
        keepLastApplied(result);
        owners.writeTo(result);
        return new Applied(result, !ManagedFields.sameButTimes(stored, result));
    }

    /** Numbers are equal whichever Java type holds them. */
    private static int compareScalars(JsonNode left, JsonNode right) {
        if (left.isNumber() && right.isNumber()) {
            return left.decimalValue().compareTo(right.decimalValue());
        }
        return left.equals(right) ? 0 : 1;
    }

    private VersionedComparison comparison(ObjectNode before, ObjectNode after) {
        return new VersionedComparison(
                before,
                after,
                schema,
                options.version().toString(),
                versions,
                options.fieldsPutBack());
    }

    /** Fields of an object that nobody owns yet belong to what wrote them before. */
    private Owners startingOwners(ObjectNode stored) {
        var managedFields = stored.path("metadata").path("managedFields");
        var owners = Owners.parse(managedFields).orElseGet(Owners::new);
        if (owners.isEmpty() && !live.isEmpty()) {
            ManagedFields.recordUpdate(
                    owners,
                    comparison(live.objectNode(), live),
                    ManagedFields.BEFORE_FIRST_APPLY,
                    options.version(),
                    options.subresource(),
                    options.time());
        }
        return owners;
    }

    private List<ManagerEntry> conflicts(
            Owners owners, ManagerEntry.Id self, VersionedComparison comparison) {
        var conflicts = new ArrayList<ManagerEntry>();
        var own = appliedClientSide();
        for (var entry : owners.all()) {
            if (entry.id().equals(self)) {
                continue;
            }
            var contested =
                    comparison
                            .in(entry.apiVersion())
                            .map(one -> entry.fields().intersection(one.addedOrModified()))
                            .orElseGet(FieldSet::new)
                            .difference(own);
            if (!contested.isEmpty()) {
                conflicts.add(entry.withFields(contested));
            }
        }
        return conflicts;
    }

    /** The fields that kubectl applied client-side and that are unchanged. They cannot conflict. */
    private FieldSet appliedClientSide() {
        var annotation = lastApplied(live);
        if (!isKubectlManifest() || annotation.isEmpty()) {
            return new FieldSet();
        }
        JsonNode parsed;
        try {
            parsed = Json.parse(annotation.getBytes(UTF_8));
        } catch (ApiStatusException _) {
            return new FieldSet();
        }
        if (!(parsed instanceof ObjectNode earlier)
                || !earlier.path("apiVersion").equals(config.path("apiVersion"))) {
            return new FieldSet();
        }
        var comparison = Comparison.of(earlier, live, schema);
        return OwnedPaths.of(earlier, Optional.of(schema))
                .difference(comparison.addedOrModified())
                .difference(comparison.removed());
    }

    /** The config of a scale stands for a Scale, not for the object's manifest. */
    private boolean isKubectlManifest() {
        return options.manager().equals(KUBECTL) && !options.subresource().equals("scale");
    }

    private static String lastApplied(ObjectNode object) {
        return object.path("metadata").path("annotations").path(LAST_APPLIED).asString("");
    }

    /** Keeps the annotation of client-side apply true, so that one may go back to it. */
    private void keepLastApplied(ObjectNode object) {
        if (isKubectlManifest() && !lastApplied(object).isEmpty()) {
            var text = config.deepCopy();
            if (text.path("metadata").path("annotations") instanceof ObjectNode annotations) {
                annotations.remove(LAST_APPLIED);
            } else {
                text.withObjectProperty("metadata").remove("annotations");
            }
            object.withObjectProperty("metadata")
                    .withObjectProperty("annotations")
                    .put(LAST_APPLIED, GoText.json(text) + "\n");
        }
    }
}

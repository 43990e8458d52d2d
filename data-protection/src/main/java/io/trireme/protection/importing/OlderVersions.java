package io.trireme.protection.importing;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.workload.AutoscalingForms;
import io.trireme.api.resource.ResourceDefinition;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Set;

/**
 * Conversions from the older API versions in etcd. An object keeps the version in which it was last
 * written, and kube-apiserver writes CustomResourceDefinitions as v1beta1 to this day.
 */
final class OlderVersions {
    private static final String AUTOSCALER = "autoscaling/v1";
    private static final String BUDGET = "policy/v1beta1";
    private static final String DEFINITION = "apiextensions.k8s.io/v1beta1";

    /** Versions whose protobuf fields have the numbers and meanings of the stored version's. */
    private static final Set<String> SAME_FIELDS =
            Set.of(
                    "admissionregistration.k8s.io/v1beta1",
                    "apiregistration.k8s.io/v1beta1",
                    "autoscaling/v2beta2",
                    "batch/v1beta1",
                    "coordination.k8s.io/v1beta1",
                    "flowcontrol.apiserver.k8s.io/v1beta1",
                    "flowcontrol.apiserver.k8s.io/v1beta2",
                    "flowcontrol.apiserver.k8s.io/v1beta3",
                    "networking.k8s.io/v1beta1",
                    "node.k8s.io/v1beta1",
                    "rbac.authorization.k8s.io/v1beta1",
                    "resource.k8s.io/v1beta2",
                    "scheduling.k8s.io/v1beta1",
                    "storage.k8s.io/v1beta1",
                    BUDGET);

    /** Kinds whose fields changed although their version is in {@link #SAME_FIELDS}. */
    private static final Set<String> CHANGED_KINDS =
            Set.of("Ingress", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration");

    private OlderVersions() {}

    /** The message that reads the stored version's protobuf. */
    static ObjectMessage message(GroupVersionKind stored, ResourceDefinition definition)
            throws UnreadableException {
        requireConvertible(stored, definition.kind());
        return switch (stored.groupVersion().toString()) {
            case AUTOSCALER ->
                    ObjectMessage.require("io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler");
            case DEFINITION ->
                    ObjectMessage.require(
                            "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1beta1.CustomResourceDefinition");
            default -> ObjectMessage.find(definition.schema()).orElseThrow(() -> unknown(stored));
        };
    }

    /** Converts the fields, and may change its argument. The caller sets the new apiVersion. */
    static ObjectNode convert(ObjectNode object, GroupVersionKind stored, GroupVersionKind target)
            throws UnreadableException {
        requireConvertible(stored, target);
        return switch (stored.groupVersion().toString()) {
            case AUTOSCALER -> AutoscalingForms.toV2(object);
            case BUDGET -> budget(object);
            case DEFINITION -> definition(object);
            default -> object;
        };
    }

    private static void requireConvertible(GroupVersionKind stored, GroupVersionKind target)
            throws UnreadableException {
        String version = stored.groupVersion().toString();
        boolean known =
                stored.equals(target)
                        || version.equals(AUTOSCALER)
                        || version.equals(DEFINITION)
                        || (SAME_FIELDS.contains(version)
                                && !CHANGED_KINDS.contains(stored.kind()));
        if (!known) {
            throw unknown(stored);
        }
    }

    private static UnreadableException unknown(GroupVersionKind stored) {
        return new UnreadableException(
                "%s is stored as %s, which cannot be converted; update the object in a cluster that stores a later version"
                        .formatted(stored.kind(), stored.groupVersion()));
    }

    /**
     * An empty selector matches no pod in v1beta1 and all pods in v1. Kubernetes writes each
     * meaning in the other version with a label that no pod has.
     */
    private static ObjectNode budget(ObjectNode budget) {
        String label = "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match";
        if (Fields.at(budget, "spec", "selector") instanceof ObjectNode selector
                && Fields.empty(selector, "matchLabels")) {
            List<ObjectNode> terms = Fields.objects(selector, "matchExpressions");
            if (terms.isEmpty()) {
                selector.putArray("matchExpressions")
                        .addObject()
                        .put("key", label)
                        .put("operator", "Exists");
            } else if (terms.size() == 1
                    && Fields.text(terms.getFirst(), "key").equals(label)
                    && Fields.text(terms.getFirst(), "operator").equals("DoesNotExist")) {
                selector.removeAll();
            }
        }
        return budget;
    }

    /** v1beta1 holds once, in the spec, what all versions of a definition have in common. */
    private static ObjectNode definition(ObjectNode definition) {
        ObjectNode spec = Fields.child(definition, "spec");
        if (Fields.empty(spec, "versions")) {
            spec.putArray("versions")
                    .addObject()
                    .put("name", Fields.text(spec, "version"))
                    .put("served", true)
                    .put("storage", true);
        }
        spec.remove("version");
        Fields.putIfAbsent(spec, "preserveUnknownFields", true);
        rename(spec, "validation", spec, "schema");
        List<ObjectNode> versions = Fields.objects(spec, "versions");
        for (String field :
                List.of("schema", "subresources", "additionalPrinterColumns", "selectableFields")) {
            JsonNode shared = spec.remove(field);
            if (shared != null) {
                versions.forEach(version -> version.set(field, shared.deepCopy()));
            }
        }
        for (ObjectNode version : versions) {
            Fields.objects(version, "additionalPrinterColumns")
                    .forEach(column -> rename(column, "JSONPath", column, "jsonPath"));
        }
        if (spec.get("conversion") instanceof ObjectNode conversion) {
            ObjectNode webhook = spec.objectNode();
            rename(conversion, "webhookClientConfig", webhook, "clientConfig");
            rename(conversion, "conversionReviewVersions", webhook, "conversionReviewVersions");
            if (!webhook.isEmpty()) {
                conversion.set("webhook", webhook);
            }
        }
        return definition;
    }

    private static void rename(ObjectNode from, String old, ObjectNode to, String name) {
        JsonNode value = from.remove(old);
        if (value != null) {
            to.set(name, value);
        }
    }
}

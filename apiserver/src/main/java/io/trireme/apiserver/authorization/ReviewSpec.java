package io.trireme.apiserver.authorization;

import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Selectors;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Collection;
import java.util.List;

/** A request as the spec of a SubjectAccessReview. Pure. */
final class ReviewSpec {
    private ReviewSpec() {}

    /** As match conditions see it: an empty field is present. */
    static ObjectNode of(Attributes request) {
        var spec = JsonNodeFactory.instance.objectNode();
        if (request.resourceRequest()) {
            var resource =
                    spec.putObject("resourceAttributes")
                            .put("namespace", request.namespace())
                            .put("verb", request.verb())
                            .put("group", request.group())
                            .put("version", request.version())
                            .put("resource", request.resource())
                            .put("subresource", request.subresource())
                            .put("name", request.name());
            addSelectors(resource, request.selectors());
        } else {
            spec.putObject("nonResourceAttributes")
                    .put("path", request.path())
                    .put("verb", request.verb());
        }
        var user = request.user();
        spec.put("user", user.name());
        user.groups().forEach(spec.putArray("groups")::add);
        var extra = spec.putObject("extra");
        user.extra().forEach((key, values) -> values.forEach(extra.putArray(key)::add));
        return spec.put("uid", user.uid());
    }

    /** The review as a webhook gets it: without empty fields. In v1beta1, groups is "group". */
    static ObjectNode review(ObjectNode spec, String version) {
        var sent = spec.deepCopy();
        if (sent.get("resourceAttributes") instanceof ObjectNode resource) {
            resource.removeIf(ReviewSpec::isEmpty);
        }
        if (version.equals("v1beta1")) {
            sent.set("group", sent.remove("groups"));
        }
        sent.removeIf(ReviewSpec::isEmpty);
        var review =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", "SubjectAccessReview")
                        .put("apiVersion", "authorization.k8s.io/" + version);
        review.putObject("metadata");
        review.set("spec", sent);
        review.putObject("status").put("allowed", false);
        return review;
    }

    private static boolean isEmpty(JsonNode value) {
        return value.isString() ? value.stringValue().isEmpty() : value.isEmpty();
    }

    private static void addSelectors(ObjectNode resource, Selectors selectors) {
        for (var one : selectors.fieldRequirements()) {
            add(
                    resource,
                    "fieldSelector",
                    one.field(),
                    one.equal() ? "In" : "NotIn",
                    List.of(one.value()));
        }
        for (var one : selectors.labelRequirements()) {
            String operator =
                    switch (one.operator()) {
                        case EQUALS, DOUBLE_EQUALS, IN -> "In";
                        case NOT_EQUALS, NOT_IN -> "NotIn";
                        case EXISTS -> "Exists";
                        case DOES_NOT_EXIST -> "DoesNotExist";
                        // A review cannot express these; without them the request is only broader.
                        case GREATER_THAN, LESS_THAN -> "";
                    };
            if (!operator.isEmpty()) {
                add(resource, "labelSelector", one.key(), operator, one.values());
            }
        }
    }

    private static void add(
            ObjectNode resource,
            String selector,
            String key,
            String operator,
            Collection<String> values) {
        var requirement =
                resource.withObjectProperty(selector).withArrayProperty("requirements").addObject();
        values.forEach(
                requirement.put("key", key).put("operator", operator).putArray("values")::add);
    }
}

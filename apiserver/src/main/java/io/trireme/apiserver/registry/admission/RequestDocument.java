package io.trireme.apiserver.registry.admission;

import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.CONNECT;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.resource.ResourceDefinition;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A write as webhooks and expressions see it: the {@code request} of an AdmissionReview, without
 * its uid and its objects.
 */
public final class RequestDocument {
    private RequestDocument() {}

    public static ObjectNode of(SeenWrite write) {
        var request = write.request();
        var target = request.target();
        var kind = target.kind();
        var seen = request.isPart() ? kind : write.matched().kind();
        var document = JsonNodeFactory.instance.objectNode();
        put(document, "kind", seen);
        put(document, "resource", write.matched());
        putUnlessEmpty(document, "subResource", request.subresource());
        put(document, "requestKind", kind);
        put(document, "requestResource", target.definition());
        putUnlessEmpty(document, "requestSubResource", request.subresource());
        putUnlessEmpty(document, "name", request.name());
        // As in Kubernetes, a namespace is in itself.
        putUnlessEmpty(
                document,
                "namespace",
                request.about("", "namespaces") ? request.name() : request.namespace());
        document.put("operation", request.operation().name());
        UserFields.put(request.user(), document.putObject("userInfo"));
        document.put("dryRun", request.options().dryRun());
        document.set(
                "options",
                request.operation() == CONNECT ? document.nullNode() : request.options().tree());
        return document;
    }

    private static void put(ObjectNode document, String field, GroupVersionKind kind) {
        document.putObject(field)
                .put("group", kind.group())
                .put("version", kind.version())
                .put("kind", kind.kind());
    }

    private static void put(ObjectNode document, String field, ResourceDefinition resource) {
        document.putObject(field)
                .put("group", resource.kind().group())
                .put("version", resource.kind().version())
                .put("resource", resource.plural());
    }

    private static void putUnlessEmpty(ObjectNode document, String field, String value) {
        if (!value.isEmpty()) {
            document.put(field, value);
        }
    }
}

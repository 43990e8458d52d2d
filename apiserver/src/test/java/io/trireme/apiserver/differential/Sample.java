package io.trireme.apiserver.differential;

import io.trireme.api.custom.StructuralSchema;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.schema.Schema;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * A valid object, with the data needed to write it.
 *
 * @param collection the path to which it is posted
 * @param subresources those that take the whole object
 */
record Sample(ObjectNode object, Schema schema, String collection, List<String> subresources) {
    private static final List<String> WHOLE_OBJECT =
            List.of("status", "resize", "ephemeralcontainers", "approval");

    static List<Sample> read(String file) {
        return Resources.yaml(file).valueStream().map(Sample::of).toList();
    }

    static Sample of(JsonNode object) {
        String version = object.path("apiVersion").asString();
        String kind = object.path("kind").asString();
        String prefix = (version.contains("/") ? "/apis/" : "/api/") + version;
        String namespaced =
                prefix + "/namespaces/" + object.at("/metadata/namespace").asString("test");
        for (var definition : BuiltInKinds.definitions()) {
            if (definition.kind().kind().equals(kind)
                    && definition.kind().groupVersion().toString().equals(version)) {
                return new Sample(
                        (ObjectNode) object,
                        definition.schema(),
                        (definition.namespaced() ? namespaced : prefix) + "/" + definition.plural(),
                        WHOLE_OBJECT.stream()
                                .filter(name -> definition.subresources().containsKey(name))
                                .toList());
            }
        }
        JsonNode spec =
                Resources.yaml("environment.yaml")
                        .valueStream()
                        .map(other -> other.path("spec"))
                        .filter(other -> other.at("/names/kind").asString("").equals(kind))
                        .findFirst()
                        .orElseThrow();
        return new Sample(
                (ObjectNode) object,
                StructuralSchema.ofObject(spec.at("/versions/0/schema/openAPIV3Schema")),
                namespaced + "/" + spec.at("/names/plural").asString(),
                List.of("status"));
    }

    String kind() {
        return object.path("kind").asString();
    }

    String name() {
        return object.at("/metadata/name").asString();
    }

    String path() {
        return collection + "/" + name();
    }

    /** The requests that store the object and its status. */
    List<Request> store() {
        var create = new Request("POST", collection, false, object.toString());
        if (!object.has("status")) {
            return List.of(create);
        }
        String status = object.objectNode().set("status", object.get("status")).toString();
        return List.of(create, new Request("PATCH", path() + "/status", false, status));
    }
}

package io.trireme.operations.addons;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.names.Names;
import io.trireme.api.text.Sha256;
import io.trireme.config.ConfigException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.stream.Stream;

/**
 * One object of an add-on, and its place in the operator's files.
 *
 * @param line 0 for a template of a chart
 * @param written the object as the file names it; its namespace does not yet follow its scope
 * @param json text, which needs far less memory than a tree
 * @param digest of the JSON
 */
record Manifest(
        String file, int line, String apiVersion, ObjectRef written, String json, String digest) {
    /** An exported object has these, and an apply with them would fail or never settle. */
    private static final List<String> SERVER_FIELDS =
            List.of("uid", "resourceVersion", "generation", "creationTimestamp", "managedFields");

    /**
     * @param object is modified
     * @throws ConfigException with the file and line, if it lacks what identifies an object
     */
    static Manifest of(String file, int line, ObjectNode object) {
        String where = place(file, line) + ": ";
        String apiVersion = text(object, "/apiVersion", where);
        var _ = text(object, "/kind", where);
        if (apiVersion.startsWith("kustomize.config.k8s.io/")) {
            throw new ConfigException(
                    where + "this is a kustomization; add the output of `kubectl kustomize`");
        }
        if (!apiVersion.matches("([a-z0-9][a-z0-9.-]*/)?[a-z0-9][a-z0-9-]*")) {
            throw new ConfigException(where + "apiVersion must look like v1 or apps/v1");
        }
        String name = text(object, "/metadata/name", where);
        var metadata = (ObjectNode) object.get("metadata");
        boolean placed = !metadata.path("namespace").asString("").isEmpty();
        if (!Names.pathSegment(name).isEmpty()) {
            throw new ConfigException(
                    where + "metadata.name " + Names.pathSegment(name).getFirst());
        }
        if (placed && !Names.dns1123Label(text(object, "/metadata/namespace", where)).isEmpty()) {
            throw new ConfigException(where + "metadata.namespace is not a valid name");
        }
        for (String field : List.of("labels", "annotations")) {
            if (metadata.hasNonNull(field) && !metadata.get(field).isObject()) {
                throw new ConfigException(where + "metadata." + field + " must be a mapping");
            }
        }
        ObjectRef written = ObjectRef.of(object);
        metadata.remove(SERVER_FIELDS);
        if (written.hasKind("ClusterRole.rbac.authorization.k8s.io")
                && object.hasNonNull("aggregationRule")) {
            // A controller fills the rules in, and each repair would empty them.
            object.remove("rules");
        }
        String json = new String(Json.write(object), UTF_8);
        return new Manifest(file, line, apiVersion, written, json, Sha256.hex(json));
    }

    private static String text(ObjectNode object, String pointer, String where) {
        JsonNode value = object.at(pointer);
        if (!value.isString() || value.asString().isEmpty()) {
            throw new ConfigException(
                    where
                            + pointer.substring(1).replace('/', '.')
                            + (value.isMissingNode() || value.isNull() || value.isString()
                                    ? " is missing"
                                    : " must be a string"));
        }
        return value.asString();
    }

    /** A new tree, which the caller may modify. */
    ObjectNode tree() {
        return (ObjectNode) Json.parse(json.getBytes(UTF_8));
    }

    /** The identities that the object may have, if its kind's scope is not known. */
    Stream<ObjectRef> refs(String defaultNamespace) {
        return Stream.of(written.scoped(true, defaultNamespace), written.inNamespace(""));
    }

    String describeMissingKind() {
        return "the cluster has no kind " + written.kind() + " in " + apiVersion;
    }

    String place() {
        return place(file, line);
    }

    static String place(String file, int line) {
        return line == 0 ? file : file + ":" + line;
    }
}

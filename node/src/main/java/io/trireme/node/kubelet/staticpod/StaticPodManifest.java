package io.trireme.node.kubelet.staticpod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.codec.BodyFormat;
import io.trireme.api.codec.Decoded;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.pod.PodRules;
import io.trireme.api.names.Names;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.FieldError;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.text.TextFiles;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A manifest as the pod that it describes on one node, with the API server's defaults and
 * validation.
 *
 * @param warnings about unknown and duplicate fields
 */
record StaticPodManifest(Pod pod, List<String> warnings) {
    private static final GroupVersionKind POD = new GroupVersionKind("", "v1", "Pod");

    /** The fields, at any depth of a pod's spec, that name another API object. */
    private static final List<String> REFERENCES =
            List.of(
                    "serviceAccountName",
                    "imagePullSecrets",
                    "resourceClaims",
                    "configMap",
                    "configMapRef",
                    "configMapKeyRef",
                    "secret",
                    "secretRef",
                    "secretKeyRef",
                    "persistentVolumeClaim",
                    "ephemeral",
                    "csi",
                    "serviceAccountToken",
                    "clusterTrustBundle",
                    "podCertificate");

    /**
     * @throws IllegalArgumentException if the file holds no valid static pod
     */
    static StaticPodManifest parse(byte[] file, String nodeName) {
        try {
            return of(decode(TextFiles.decode(file, "the file")), nodeName);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static StaticPodManifest of(Decoded decoded, String nodeName) {
        ObjectNode object = decoded.object();
        ObjectNode given = object.withObjectProperty("metadata");
        if (given.path("name").asString("").isEmpty()) {
            throw new IllegalArgumentException("metadata.name is required");
        }
        // Before the defaults, which can change with the agent's version.
        String uid =
                UUID.nameUUIDFromBytes((nodeName + " " + object).getBytes(UTF_8))
                        .toString()
                        .replace("-", "");
        String namespace = given.path("namespace").asString("");
        ObjectNode metadata = given.retain("name", "labels", "annotations");
        metadata.put("name", given.path("name").asString() + "-" + nodeName)
                .put("namespace", namespace.isEmpty() ? "default" : namespace)
                .put("uid", uid)
                .withObjectProperty("annotations")
                .put("kubernetes.io/config.source", "file")
                .put("kubernetes.io/config.hash", uid)
                .remove(PodOrigin.MIRROR);
        ObjectNode spec = object.withObjectProperty("spec").put("nodeName", nodeName);
        spec.withArrayProperty("tolerations")
                .addObject()
                .put("operator", "Exists")
                .put("effect", "NoExecute");

        KindRules rules = PodRules.rules();
        rules.applyDefaults(object);
        rules.prepareForCreate(object);
        var errors = new ArrayList<>(rules.validateCreate(object));
        Names.dns1123Label(metadata.path("namespace").asString())
                .forEach(fault ->
                        errors.add(FieldError.invalid("metadata.namespace", namespace, fault)));
        if (!errors.isEmpty()) {
            throw new IllegalArgumentException(
                    errors.stream()
                            .map(error -> error.field() + ": " + error.message())
                            .collect(Collectors.joining("; ")));
        }
        requireNoReference(spec);
        return new StaticPodManifest(ObjectCodec.fromTree(object, Pod.class), decoded.warnings());
    }

    private static Decoded decode(String text) {
        try {
            return ObjectDecoder.decode(
                    text.getBytes(UTF_8),
                    text.stripLeading().startsWith("{\"") ? BodyFormat.JSON : BodyFormat.YAML,
                    SchemaCatalog.builtIn().findKind(POD).orElseThrow());
        } catch (ApiStatusException e) {
            throw new IllegalArgumentException(e.status().message(), e);
        }
    }

    /**
     * A node may read only what the API's own pods refer to, and a mirror pod may refer to nothing.
     */
    private static void requireNoReference(ObjectNode spec) {
        // Without the fields whose keys a user chooses.
        JsonNode fields =
                spec.deepCopy()
                        .remove(List.of("nodeSelector", "affinity", "topologySpreadConstraints"));
        for (String field : REFERENCES) {
            if (fields.findValues(field).stream()
                    .anyMatch(value ->
                            value.isObject()
                                    || !value.isEmpty()
                                    || (value.isString() && !value.asString().isEmpty()))) {
                throw new IllegalArgumentException(
                        "static pods may not reference API objects, but the spec has " + field);
            }
        }
    }
}

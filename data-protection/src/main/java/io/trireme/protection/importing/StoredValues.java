package io.trireme.protection.importing;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.codec.Json;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.api.codec.protobuf.ProtobufFormatException;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.status.ApiStatusException;
import io.trireme.store.Bytes;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The decoder of kube-apiserver's values. A built-in object is identified by its own kind, because
 * its key follows no rule: Nodes are {@code minions}, and Services are {@code services/specs}.
 */
final class StoredValues {
    static final String PREFIX = "/registry/";
    static final String DAMAGED = "damaged, or not a Kubernetes object";

    private static final Bytes PROTOBUF = Bytes.utf8("k8s\0");

    /** The kinds that Trireme stores, by group and kind. */
    private static final Map<String, ResourceDefinition> BUILT_IN =
            BuiltInKinds.definitions().stream()
                    .filter(one -> one.verbs().containsAll(List.of("create", "get")))
                    .filter(one -> BuiltInKinds.storageKind(one.kind()).equals(one.kind()))
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    one -> one.kind().group() + "/" + one.kind().kind(),
                                    one -> one));

    private StoredValues() {}

    /** Decodes a plaintext value into the version that Trireme stores, with its defaults. */
    static ImportedObject decode(String key, Bytes value) throws UnreadableException {
        try {
            ImportedObject object =
                    value.startsWith(PROTOBUF)
                            ? fromProtobuf(Envelope.open(value.array()))
                            : fromJson(key, value);
            if (object.name().isEmpty() || !key.endsWith("/" + object.path())) {
                throw new UnreadableException(DAMAGED);
            }
            return object;
        } catch (ProtobufFormatException | ApiStatusException _) {
            // The decoders' messages may quote a Secret.
            throw new UnreadableException(DAMAGED);
        }
    }

    private static ImportedObject fromProtobuf(Envelope envelope) throws UnreadableException {
        GroupVersionKind stored = kind(envelope.apiVersion(), envelope.kind());
        ResourceDefinition definition = requireBuiltIn(stored);
        ObjectMessage message = OlderVersions.message(stored, definition);
        return builtIn(message.read(envelope.content()), stored, definition);
    }

    private static ImportedObject fromJson(String key, Bytes value) throws UnreadableException {
        if (!(Json.parse(value.array()) instanceof ObjectNode tree) || !Fields.has(tree, "kind")) {
            throw new UnreadableException(DAMAGED);
        }
        GroupVersionKind stored = kind(Fields.text(tree, "apiVersion"), Fields.text(tree, "kind"));
        String[] parts = key.substring(PREFIX.length()).split("/", -1);
        if (!BUILT_IN.containsKey(stored.group() + "/" + stored.kind())
                && parts.length > 2
                && parts[0].equals(stored.group())) {
            return new ImportedObject(new GroupResource(parts[0], parts[1]), tree, List.of());
        }
        return builtIn(tree, stored, requireBuiltIn(stored));
    }

    private static ImportedObject builtIn(
            ObjectNode tree, GroupVersionKind stored, ResourceDefinition definition)
            throws UnreadableException {
        GroupVersionKind kind = definition.kind();
        ObjectNode current = OlderVersions.convert(tree, stored, kind);
        current.put("kind", kind.kind()).put("apiVersion", kind.groupVersion().toString());
        var decoded = ObjectDecoder.conform(current, definition.schema());
        ReadDefaults.apply(kind, decoded.object());
        return new ImportedObject(
                definition.groupResource(), decoded.object(), decoded.unknownFields());
    }

    private static GroupVersionKind kind(String apiVersion, String kind) {
        int slash = apiVersion.indexOf('/');
        return new GroupVersionKind(
                apiVersion.substring(0, Math.max(0, slash)), apiVersion.substring(slash + 1), kind);
    }

    private static ResourceDefinition requireBuiltIn(GroupVersionKind stored)
            throws UnreadableException {
        ResourceDefinition definition = BUILT_IN.get(stored.group() + "/" + stored.kind());
        if (definition == null) {
            throw new UnreadableException(
                    "Trireme does not serve %s of %s"
                            .formatted(stored.kind(), stored.groupVersion()));
        }
        return definition;
    }
}

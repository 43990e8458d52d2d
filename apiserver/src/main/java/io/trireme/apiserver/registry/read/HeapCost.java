package io.trireme.apiserver.registry.read;

import io.trireme.api.codec.WithoutManagedFields;
import io.trireme.api.resource.ResourceDefinition;

import tools.jackson.databind.JsonNode;

import java.util.Map;
import java.util.Set;

/**
 * The estimate of the heap that a stored object takes in a server, apart from its JSON. It depends
 * on the object alone, so all servers compute the same total.
 *
 * <p>Every object has an entry in the watch cache. The garbage collector keeps the metadata of
 * every object but Events. Of most built-in kinds, controllers, the scheduler, admission or
 * authorization keep decoded copies.
 */
enum HeapCost {
    /** Custom resources: only their metadata is kept. */
    METADATA,
    EVENT,
    SECRET,
    CONFIG_MAP,
    /** CustomResourceDefinitions: their first use parses the schemas and compiles the rules. */
    DEFINITION,
    DECODED;

    private static final int ENTRY_BYTES = 512;
    private static final int METADATA_BYTES = 1024;
    private static final int OWNER_BYTES = 384;

    /** A string's header and its slot in a collection. */
    private static final int VALUE_BYTES = 48;

    /** Decoded objects up to this size share most of their small values with other objects. */
    private static final int ORDINARY_BYTES_MAX = 16 << 10;

    private static final Set<String> DECODED_SECRET_TYPES =
            Set.of("kubernetes.io/service-account-token", "bootstrap.kubernetes.io/token");
    private static final String DECODED_CONFIG_MAP = "kube-root-ca.crt";

    static HeapCost of(ResourceDefinition definition) {
        if (definition.custom().isPresent()) {
            return METADATA;
        }
        return switch (definition.plural()) {
            case "events" -> EVENT;
            case "secrets" -> SECRET;
            case "configmaps" -> CONFIG_MAP;
            case "customresourcedefinitions" -> DEFINITION;
            default -> DECODED;
        };
    }

    /**
     * @param json the stored object
     * @param metadata with name, namespace, labels, owner references and finalizers
     * @param fields the selectable fields
     */
    int bytes(byte[] json, JsonNode metadata, Map<String, String> fields) {
        int labels = 0;
        for (var label : metadata.path("labels").properties()) {
            labels +=
                    VALUE_BYTES + label.getKey().length() + label.getValue().asString("").length();
        }
        String name = metadata.path("name").asString("");
        // A name is kept again as part of the key.
        int entry =
                ENTRY_BYTES
                        + labels
                        + 2 * (name.length() + metadata.path("namespace").asString("").length());
        for (String value : fields.values()) {
            entry += 2 * value.length();
        }
        boolean decoded =
                switch (this) {
                    case METADATA, EVENT -> false;
                    case SECRET -> DECODED_SECRET_TYPES.contains(fields.getOrDefault("type", ""));
                    case CONFIG_MAP -> DECODED_CONFIG_MAP.equals(name);
                    case DECODED, DEFINITION -> true;
                };
        if (decoded) {
            // No reader keeps the managed fields.
            byte[] kept = WithoutManagedFields.ofObject(json);
            return entry + (this == DEFINITION ? DefinitionCost.bytes(kept) : decodedBytes(kept));
        }
        return this == EVENT ? entry : entry + labels + metadataBytes(metadata);
    }

    private static int metadataBytes(JsonNode metadata) {
        int bytes = METADATA_BYTES;
        for (var owner : metadata.path("ownerReferences")) {
            bytes += OWNER_BYTES;
            for (var value : owner) {
                bytes += value.asString("").length();
            }
        }
        for (var finalizer : metadata.path("finalizers")) {
            bytes += VALUE_BYTES + finalizer.asString("").length();
        }
        return bytes;
    }

    /** One decoded copy with its indexes, if it shares little with other objects. */
    private static int decodedBytes(byte[] json) {
        int values = 0;
        for (int i = ORDINARY_BYTES_MAX; i < json.length; i++) {
            if (json[i] == ',') {
                values++;
            }
        }
        return 2 * (json.length + values * VALUE_BYTES);
    }
}

package io.trireme.apiserver.registry.object;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.StoredJson;

import tools.jackson.databind.node.JsonNodeFactory;

import java.util.Arrays;
import java.util.UUID;

/**
 * The placeholder of a stored object that no key decrypts. It has only a name, an annotation and a
 * reserved UID. Lists and watches show it and it can be deleted, so one damaged value blocks
 * neither the other objects nor the deletion of its namespace. It cannot be read by name or
 * updated.
 */
public final class Undecryptable {
    public static final String ANNOTATION = "trireme.io/undecryptable";

    /** No generated UID begins like this, because it lacks a version. */
    private static final String UID_PREFIX = "00000000-0000-0000-0000-";

    private static final byte[] UID_PREFIX_BYTES = UID_PREFIX.getBytes(UTF_8);
    private static final int UID_LENGTH = 36;

    private Undecryptable() {}

    /**
     * @param namespace empty for a cluster-scoped object
     */
    public static byte[] placeholder(GroupVersionKind kind, String namespace, String name) {
        var object = JsonNodeFactory.instance.objectNode();
        object.put("kind", kind.kind()).put("apiVersion", kind.groupVersion().toString());
        var metadata = object.putObject("metadata").put("name", name);
        if (!namespace.isEmpty()) {
            metadata.put("namespace", namespace);
        }
        var hash = UUID.nameUUIDFromBytes((kind + "/" + namespace + "/" + name).getBytes(UTF_8));
        metadata.put("uid", UID_PREFIX + hash.toString().substring(UID_PREFIX.length()));
        metadata.putObject("annotations").put(ANNOTATION, "true");
        return Json.write(object);
    }

    /** Looks only at the UID, whose place is known. */
    public static boolean isPlaceholder(StoredJson json) {
        int uid = json.versionAt() - 1 - UID_LENGTH;
        int length = UID_PREFIX_BYTES.length;
        return uid >= 0
                && Arrays.equals(json.bytes(), uid, uid + length, UID_PREFIX_BYTES, 0, length);
    }

    /**
     * @throws ApiStatusException 500 if the object is a placeholder
     */
    public static void reject(StoredJson json) {
        if (isPlaceholder(json)) {
            throw new ApiStatusException(
                    ApiStatus.internal(
                            "the stored object cannot be decrypted; restore its key, or delete the object"));
        }
    }
}

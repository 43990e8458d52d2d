package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.util.Map;

/**
 * An object with what a selector asks of it.
 *
 * @param path namespace and name, or the name alone: the object's part of its key
 * @param fields the selectable fields besides name and namespace, by selector name; an absent value
 *     is the empty string
 * @param costBytes the estimated heap that the object takes in this process apart from its body:
 *     this record, and the decoded copies that informers and other readers keep
 */
public record CachedObject(
        String path,
        ObjectBody body,
        Revision revision,
        String namespace,
        String name,
        Map<String, String> labels,
        Map<String, String> fields,
        int costBytes) {

    public static final String NAME = "metadata.name";
    public static final String NAMESPACE = "metadata.namespace";

    /** The value that a field selector compares; empty if there is none. */
    public String field(String selectorName) {
        return switch (selectorName) {
            case NAME -> name;
            case NAMESPACE -> namespace;
            default -> fields.getOrDefault(selectorName, "");
        };
    }

    /** The same with other selectable fields. */
    public CachedObject withFields(Map<String, String> others) {
        return new CachedObject(path, body, revision, namespace, name, labels, others, costBytes);
    }

    CachedObject withBody(ObjectBody other) {
        return new CachedObject(path, other, revision, namespace, name, labels, fields, costBytes);
    }

    /** The size of the part of the body that is on the heap. */
    int heldBodyBytes() {
        return body.held().map(StoredJson::sizeBytes).orElse(0);
    }

    /** The approximate heap that an event keeps alive by referring to this version. */
    int retainedBytes() {
        return body instanceof StoredJson
                ? body.sizeBytes()
                : Math.min(body.sizeBytes(), costBytes + heldBodyBytes());
    }
}

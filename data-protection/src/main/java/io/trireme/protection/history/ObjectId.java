package io.trireme.protection.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;

import java.net.URLEncoder;
import java.util.Optional;

/**
 * The identity of a stored object, which its key spells out.
 *
 * @param namespace empty for a cluster-scoped object
 */
record ObjectId(GroupResource resource, String namespace, String name) {
    /** All keys of API objects. */
    static final KeyRange ALL = KeyRange.prefix(Bytes.utf8(StorageKeys.ROOT));

    /** Returns nothing for a key that is not an object's. */
    static Optional<ObjectId> find(Bytes key) {
        String text = key.toUtf8();
        if (!text.startsWith(StorageKeys.ROOT)) {
            return Optional.empty();
        }
        String[] parts = text.substring(StorageKeys.ROOT.length()).split("/", -1);
        if (parts.length != 3 && parts.length != 4) {
            return Optional.empty();
        }
        var resource = new GroupResource(parts[0].equals("core") ? "" : parts[0], parts[1]);
        return Optional.of(
                new ObjectId(resource, parts.length == 4 ? parts[2] : "", parts[parts.length - 1]));
    }

    KeyRange key() {
        return KeyRange.single(StorageKeys.key(resource, namespace, name));
    }

    /** Whether the resource has this name, such as {@code jobs.batch}. */
    boolean is(String qualifiedResource) {
        return resource.toString().equals(qualifiedResource);
    }

    /** The object's path in a version of the API. */
    String path(String apiVersion) {
        return (resource.group().isEmpty() ? "/api/" : "/apis/")
                + apiVersion
                + (namespace.isEmpty() ? "" : "/namespaces/" + encoded(namespace))
                + "/"
                + resource.resource()
                + "/"
                + encoded(name);
    }

    private static String encoded(String segment) {
        return URLEncoder.encode(segment, UTF_8).replace("+", "%20");
    }

    @Override
    public String toString() {
        return resource
                + " \""
                + name
                + '"'
                + (namespace.isEmpty() ? "" : " in namespace " + namespace);
    }
}

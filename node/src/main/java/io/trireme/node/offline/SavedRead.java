package io.trireme.node.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A read that the saved state may be able to answer. A Node is only listed and watched: the parts
 * that get it by name do so to confirm a decision with the server.
 *
 * @param isList false for the read of one object by its path
 * @param resourceVersion the version after which a watch begins; empty for a full state
 */
record SavedRead(StateKey key, boolean isList, String resourceVersion) {
    /** The resources that are saved object by object, for the pods that name them. */
    static final Set<String> OBJECT_RESOURCES =
            Set.of(
                    "configmaps",
                    "secrets",
                    "persistentvolumeclaims",
                    "persistentvolumes",
                    "runtimeclasses");

    /** The resources that are saved as whole lists. */
    static final Set<String> COLLECTIONS =
            Set.of("nodes", "services", "endpointslices", "networkpolicies", "servicecidrs");

    private static final String BY_NAME = "metadata.name=";

    static Optional<SavedRead> of(ApiCall call, String nodeName) {
        String[] target = call.pathAndQuery().split("\\?", 2);
        Map<String, String> query = target.length == 1 ? Map.of() : parse(target[1]);
        if (!call.method().equals("GET") || query.containsKey("labelSelector")) {
            return Optional.empty();
        }
        String path = target[0];
        if (path.equals(StateKey.POOL.id())) {
            return Optional.of(new SavedRead(StateKey.POOL, false, ""));
        }
        String[] segments = path.split("/", -1);
        String parent = segments[segments.length - 2];
        if (OBJECT_RESOURCES.contains(parent) && !query.containsKey("fieldSelector")) {
            return Optional.of(new SavedRead(new StateKey(parent, path), false, ""));
        }
        String version = query.getOrDefault("resourceVersion", "");
        return findListKey(path, query.getOrDefault("fieldSelector", ""), nodeName)
                .map(key -> new SavedRead(key, true, version));
    }

    private static Optional<StateKey> findListKey(String path, String selector, String nodeName) {
        String resource = path.substring(path.lastIndexOf('/') + 1);
        if (OBJECT_RESOURCES.contains(resource) && selector.startsWith(BY_NAME)) {
            return Optional.of(
                    new StateKey(resource, path + "/" + selector.substring(BY_NAME.length())));
        }
        boolean ownPods =
                resource.equals(StateKey.PODS) && selector.equals("spec.nodeName=" + nodeName);
        return Optional.of(new StateKey(resource, path + "?" + selector))
                .filter(_ -> ownPods || COLLECTIONS.contains(resource))
                .filter(_ -> !path.contains("/namespaces/"));
    }

    private static Map<String, String> parse(String query) {
        var parameters = new HashMap<String, String>();
        for (String pair : query.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
        }
        return parameters;
    }
}

package io.trireme.deploy.addons;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.json.StatusReader;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Requests for objects of any kind, which it looks up by discovery. A failed request throws {@link
 * ApiClientException}. For one thread.
 */
final class DynamicClient {
    private static final String NAMESPACES = "/api/v1/namespaces";

    private final ApiClient client;
    private final Map<String, Optional<JsonNode>> discovery = new HashMap<>();

    /** A kind in one version of its API. */
    record Resource(String apiVersion, String plural, boolean namespaced) {
        GroupResource of(ObjectRef object) {
            return new GroupResource(object.group(), plural);
        }

        private String path(ObjectRef object) {
            return root(apiVersion)
                    + (namespaced ? "/namespaces/" + encode(object.namespace()) : "")
                    + "/"
                    + plural
                    + "/"
                    + encode(object.name());
        }
    }

    DynamicClient(ApiClient client) {
        this.client = client;
    }

    /** Makes the next look-ups ask the server again. */
    void forgetKinds() {
        discovery.clear();
    }

    Optional<Resource> findResource(String apiVersion, String kind) throws InterruptedException {
        return discover(root(apiVersion)).stream()
                .flatMap(list -> list.path("resources").valueStream())
                .filter(one -> one.path("kind").asString("").equals(kind))
                .filter(one -> !one.path("name").asString("/").contains("/"))
                .map(
                        one ->
                                new Resource(
                                        apiVersion,
                                        one.path("name").asString(),
                                        one.path("namespaced").asBoolean(false)))
                .findFirst();
    }

    /** Tries the given version first, and then the others of the object's group. */
    Optional<Resource> findInAnyVersion(String apiVersion, ObjectRef object)
            throws InterruptedException {
        Optional<Resource> found = findResource(apiVersion, object.kind());
        if (found.isPresent() || object.group().isEmpty()) {
            return found;
        }
        for (JsonNode group : discover("/apis/" + object.group()).stream().toList()) {
            for (JsonNode version : group.path("versions")) {
                found = findResource(version.path("groupVersion").asString(), object.kind());
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<JsonNode> discover(String path) throws InterruptedException {
        if (!discovery.containsKey(path)) {
            discovery.put(path, get(path));
        }
        return discovery.get(path);
    }

    Optional<JsonNode> find(Resource resource, ObjectRef object) throws InterruptedException {
        return get(resource.path(object));
    }

    Optional<JsonNode> find(Manifest manifest, String namespace) throws InterruptedException {
        Optional<Resource> resource = findInAnyVersion(manifest.apiVersion(), manifest.written());
        return resource.isEmpty()
                ? Optional.empty()
                : find(resource.get(), manifest.ref(resource.get().namespaced(), namespace));
    }

    boolean hasNamespace(String name) throws InterruptedException {
        return get(NAMESPACES + "/" + name).isPresent();
    }

    void createNamespace(String name) throws InterruptedException {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        // Helm sets this label too, and charts select by it.
        body.putObject("metadata").put("name", name).putObject("labels").put("name", name);
        ApiResponse response = send("POST", NAMESPACES, "application/json", body);
        if (response.status() != 409) {
            var _ = parse(response);
        }
    }

    void createSecret(String namespace, ObjectNode secret) throws InterruptedException {
        var _ =
                parse(
                        send(
                                "POST",
                                NAMESPACES + "/" + namespace + "/secrets",
                                "application/json",
                                secret));
    }

    /** Takes over conflicting fields, and rejects unknown ones. */
    JsonNode apply(Resource resource, ObjectRef object, ObjectNode body, String manager)
            throws InterruptedException {
        return patch(resource, object, body, "fieldManager=" + encode(manager));
    }

    /** Fails as {@link #apply} would, and changes nothing. */
    void dryRun(Resource resource, ObjectRef object, ObjectNode body, String manager)
            throws InterruptedException {
        var _ = patch(resource, object, body, "dryRun=All&fieldManager=" + encode(manager));
    }

    private JsonNode patch(Resource resource, ObjectRef object, ObjectNode body, String options)
            throws InterruptedException {
        String query = "?force=true&fieldValidation=Strict&" + options;
        return parse(
                send("PATCH", resource.path(object) + query, "application/apply-patch+yaml", body));
    }

    /** Fails with a conflict if the object has changed since it was read. */
    void setManagedFields(Resource resource, ObjectRef object, JsonNode live, JsonNode entries)
            throws InterruptedException {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata")
                .set("resourceVersion", live.at("/metadata/resourceVersion"))
                .set("managedFields", entries);
        var _ = parse(send("PATCH", resource.path(object), "application/merge-patch+json", patch));
    }

    /** Deletes an object only if it is still as it was read. Its dependents follow. */
    void delete(Resource resource, ObjectRef object, JsonNode live) throws InterruptedException {
        delete(resource, object, live, "Background");
    }

    /** As {@link #delete}, but the object stays until its dependents are gone. */
    void deleteInForeground(Resource resource, ObjectRef object, JsonNode live)
            throws InterruptedException {
        delete(resource, object, live, "Foreground");
    }

    private void delete(Resource resource, ObjectRef object, JsonNode live, String policy)
            throws InterruptedException {
        if (live.path("metadata").has("deletionTimestamp")) {
            return;
        }
        ObjectNode options = JsonNodeFactory.instance.objectNode();
        options.put("propagationPolicy", policy)
                .putObject("preconditions")
                .put("uid", live.at("/metadata/uid").asString(""))
                .put("resourceVersion", live.at("/metadata/resourceVersion").asString(""));
        ApiResponse response = send("DELETE", resource.path(object), "application/json", options);
        if (response.status() != 404) {
            var _ = parse(response);
        }
    }

    Optional<JsonNode> get(String path) throws InterruptedException {
        ApiResponse response = client.call(ApiCall.get(path));
        return response.status() == 404 ? Optional.empty() : Optional.of(parse(response));
    }

    private ApiResponse send(String method, String target, String contentType, JsonNode body)
            throws InterruptedException {
        var headers =
                new TreeMap<>(Map.of("accept", "application/json", "content-type", contentType));
        return client.call(new ApiCall(method, target, headers, Json.write(body)));
    }

    private static JsonNode parse(ApiResponse response) {
        if (!response.success()) {
            throw new ApiClientException(
                    StatusReader.read(response.status(), response.headers(), response.body()));
        }
        return Json.parseWrapped(response.body());
    }

    private static String root(String apiVersion) {
        return (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}

package io.trireme.operations.addons;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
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
    private static final String APPLY = "?force=true&fieldValidation=Strict&fieldManager=";
    private static final String JSON = "application/json";
    private static final String YAML = "application/apply-patch+yaml";

    private final ApiClient client;
    private final Map<String, JsonNode> discovery = new HashMap<>();

    /** An object whose kind is served, in one version of its API. */
    record Address(String apiVersion, String plural, ObjectRef object) {
        Address at(ObjectRef other) {
            return new Address(apiVersion, plural, other);
        }

        private String path() {
            String scope =
                    object.namespace().isEmpty() ? "" : "/namespaces/" + encode(object.namespace());
            return root(apiVersion) + scope + "/" + plural + "/" + encode(object.name());
        }
    }

    DynamicClient(ApiClient client) {
        this.client = client;
    }

    /** Makes the next look-ups ask the server again. */
    void forgetKinds() {
        discovery.clear();
    }

    /**
     * @param namespace for an object that needs one and names none
     */
    Optional<Address> locate(String apiVersion, ObjectRef written, String namespace)
            throws InterruptedException {
        for (JsonNode resource : discover(root(apiVersion)).path("resources")) {
            String plural = resource.path("name").asString("/");
            if (resource.path("kind").asString("").equals(written.kind())
                    && !plural.contains("/")) {
                boolean namespaced = resource.path("namespaced").asBoolean(false);
                return Optional.of(
                        new Address(apiVersion, plural, written.scoped(namespaced, namespace)));
            }
        }
        return Optional.empty();
    }

    /** Tries the given version first, and then the others of the object's group. */
    Optional<Address> locateInAnyVersion(String apiVersion, ObjectRef written, String namespace)
            throws InterruptedException {
        Optional<Address> found = locate(apiVersion, written, namespace);
        if (found.isPresent() || written.group().isEmpty()) {
            return found;
        }
        for (JsonNode version : discover("/apis/" + written.group()).path("versions")) {
            found = locate(version.path("groupVersion").asString(), written, namespace);
            if (found.isPresent()) {
                break;
            }
        }
        return found;
    }

    private JsonNode discover(String path) throws InterruptedException {
        if (!discovery.containsKey(path)) {
            discovery.put(path, get(path).orElse(MissingNode.getInstance()));
        }
        return discovery.get(path);
    }

    Optional<JsonNode> find(Address address) throws InterruptedException {
        return get(address.path());
    }

    Optional<JsonNode> find(Manifest manifest, String namespace) throws InterruptedException {
        var address = locateInAnyVersion(manifest.apiVersion(), manifest.written(), namespace);
        return address.isEmpty() ? Optional.empty() : find(address.get());
    }

    boolean hasNamespace(String name) throws InterruptedException {
        return get(NAMESPACES + "/" + name).isPresent();
    }

    void createNamespace(String name) throws InterruptedException {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        // Helm sets this label too, and charts select by it.
        body.putObject("metadata").put("name", name).putObject("labels").put("name", name);
        var _ = findResponse(call("POST", NAMESPACES, JSON, body), 409);
    }

    void createSecret(String namespace, ObjectNode secret) throws InterruptedException {
        client.send(call("POST", NAMESPACES + "/" + namespace + "/secrets", JSON, secret));
    }

    /** Takes over conflicting fields, and rejects unknown ones. */
    JsonNode apply(Address address, ObjectNode body, String manager) throws InterruptedException {
        return Json.parseWrapped(
                client.send(call("PATCH", address.path() + APPLY + manager, YAML, body)));
    }

    /** Fails as {@link #apply} would, and changes nothing. */
    void dryRun(Address address, ObjectNode body, String manager) throws InterruptedException {
        client.send(call("PATCH", address.path() + APPLY + manager + "&dryRun=All", YAML, body));
    }

    /** Fails with a conflict if the object has changed since it was read. */
    void setManagedFields(Address address, JsonNode live, JsonNode entries)
            throws InterruptedException {
        if (entries.isEmpty() || entries.equals(live.at("/metadata/managedFields"))) {
            return;
        }
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata")
                .set("resourceVersion", live.at("/metadata/resourceVersion"))
                .set("managedFields", entries);
        client.send(call("PATCH", address.path(), "application/merge-patch+json", patch));
    }

    /**
     * Deletes an object only if it is still as it was read, and returns it if it remains.
     *
     * @param policy with {@code Foreground}, the object stays until its dependents are gone
     */
    Optional<JsonNode> delete(Address address, JsonNode live, String policy)
            throws InterruptedException {
        if (!live.path("metadata").has("deletionTimestamp")) {
            ObjectNode options = JsonNodeFactory.instance.objectNode();
            options.put("propagationPolicy", policy)
                    .putObject("preconditions")
                    .put("uid", live.at("/metadata/uid").asString(""))
                    .put("resourceVersion", live.at("/metadata/resourceVersion").asString(""));
            var _ = findResponse(call("DELETE", address.path(), JSON, options), 404);
        }
        return find(address);
    }

    Optional<JsonNode> get(String path) throws InterruptedException {
        return findResponse(ApiCall.get(path), 404);
    }

    /** Returns nothing if the call fails with the expected code. */
    private Optional<JsonNode> findResponse(ApiCall call, int expected)
            throws InterruptedException {
        try {
            return Optional.of(Json.parseWrapped(client.send(call)));
        } catch (ApiClientException e) {
            if (e.code() != expected) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static ApiCall call(String method, String target, String contentType, JsonNode body) {
        var headers = new TreeMap<>(Map.of("accept", JSON, "content-type", contentType));
        return new ApiCall(method, target, headers, Json.write(body));
    }

    private static String root(String apiVersion) {
        return (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}

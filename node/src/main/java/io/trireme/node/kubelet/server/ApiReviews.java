package io.trireme.node.kubelet.server;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.User;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.json.StatusReader;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** TokenReviews and SubjectAccessReviews, created on the API server. */
final class ApiReviews {
    /** A review that the API server did not perform. */
    static final class FailedException extends Exception {
        private static final long serialVersionUID = 1L;

        FailedException(String message) {
            super(message);
        }
    }

    private static final int ATTEMPTS_MAX = 4;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    private final ApiClient client;

    ApiReviews(ApiClient client) {
        this.client = client;
    }

    /** The user of a token; empty if it is not valid. */
    Optional<User> findUser(String token) throws FailedException, InterruptedException {
        var spec = JsonNodeFactory.instance.objectNode().put("token", token);
        var status = create("authentication.k8s.io/v1", "TokenReview", spec);
        if (!status.path("authenticated").asBoolean(false)) {
            return Optional.empty();
        }
        var user = status.path("user");
        var extra = new TreeMap<String, List<String>>();
        user.path("extra").forEachEntry((key, values) -> extra.put(key, strings(values)));
        return Optional.of(
                new User(
                        user.path("username").asString(""),
                        user.path("uid").asString(""),
                        strings(user.path("groups")),
                        extra));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    boolean isAllowed(User user, String verb, String nodeName, String subresource)
            throws FailedException, InterruptedException {
        var spec =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("user", user.name())
                        .put("uid", user.uid());
        user.groups().forEach(spec.putArray("groups")::add);
        var extra = spec.putObject("extra");
        user.extra().forEach((key, values) -> values.forEach(extra.putArray(key)::add));
        spec.putObject("resourceAttributes")
                .put("verb", verb)
                .put("version", "v1")
                .put("resource", "nodes")
                .put("subresource", subresource)
                .put("name", nodeName);
        return create("authorization.k8s.io/v1", "SubjectAccessReview", spec)
                .path("allowed")
                .asBoolean(false);
    }

    /** Returns the review's status. */
    private JsonNode create(String apiVersion, String kind, ObjectNode spec)
            throws FailedException, InterruptedException {
        var review =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("apiVersion", apiVersion)
                        .put("kind", kind);
        review.set("spec", spec);
        String path = "/apis/" + apiVersion + "/" + kind.toLowerCase(Locale.ROOT) + "s";
        var headers =
                new TreeMap<>(
                        Map.of("accept", "application/json", "content-type", "application/json"));
        return send(kind, new ApiCall("POST", path, headers, Json.write(review)));
    }

    /** A review changes nothing, so it is sent again while the API server is unavailable. */
    private JsonNode send(String kind, ApiCall call) throws FailedException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            String problem;
            try {
                ApiResponse response = client.call(call);
                if (response.success()) {
                    return Json.parse(response.body()).path("status");
                }
                problem =
                        StatusReader.read(response.status(), response.headers(), response.body())
                                .message();
                if (response.status() < 500 && response.status() != 429) {
                    throw new FailedException(kind + " failed: " + problem);
                }
            } catch (ApiUnreachableException e) {
                problem = e.getMessage();
            }
            if (attempt == ATTEMPTS_MAX) {
                throw new FailedException(kind + " failed: " + problem);
            }
            Thread.sleep(RETRY_PAUSE.multipliedBy(attempt));
        }
    }
}

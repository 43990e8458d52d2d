package io.trireme.apiserver.registry;

import io.trireme.apiserver.registry.TestRegistry.Answer;

import org.awaitility.Awaitility;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.function.Predicate;

/**
 * Waits until a server has done what it does by itself after a write: its caches, and so the roles
 * too, hold what is stored, and it has said what it has to say of each CustomResourceDefinition,
 * APIService and ServiceCIDR.
 */
final class Settling {
    /** Asks the server for a path. */
    interface Reader {
        Answer read(String path) throws InterruptedException;
    }

    private static final String API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";

    private final Reader server;

    Settling(Reader server) {
        this.server = server;
    }

    void await() throws InterruptedException {
        // A list is consistent, so it comes from caches that hold all.
        items("/api/v1/namespaces");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(this::isDone);
    }

    private boolean isDone() throws InterruptedException {
        for (var definition : items("/apis/apiextensions.k8s.io/v1/customresourcedefinitions")) {
            if (!isDefinitionDone(definition)) {
                return false;
            }
        }
        return all(API_SERVICES, service -> !service.at("/status/conditions").isEmpty())
                && all("/apis/networking.k8s.io/v1/servicecidrs", Settling::isRangeJudged);
    }

    private boolean all(String path, Predicate<JsonNode> settled) throws InterruptedException {
        return items(path).valueStream().allMatch(settled);
    }

    private JsonNode items(String path) throws InterruptedException {
        var answer = server.read(path);
        if (answer.status() != 200) {
            throw new IllegalStateException(answer.body());
        }
        return answer.json().path("items");
    }

    /** A deleted one has its instances deleted, too, which finalizers may keep. */
    private boolean isDefinitionDone(JsonNode definition) throws InterruptedException {
        String conditions = definition.at("/status/conditions").toString();
        if (!isDeleted(definition)) {
            return conditions.contains("NamesAccepted") && hasApiServices(definition);
        }
        if (!conditions.contains("InstanceDeletionInProgress")) {
            return false;
        }
        var spec = definition.path("spec");
        var instances =
                server.read(
                        "/apis/%s/%s/%s"
                                .formatted(
                                        spec.path("group").asString(),
                                        spec.at("/versions/0/name").asString(),
                                        spec.at("/names/plural").asString()));
        return instances.status() == 200
                && instances.json().path("items").valueStream().allMatch(Settling::isDeleted);
    }

    /** The server registers each served version of an established definition. */
    private boolean hasApiServices(JsonNode definition) throws InterruptedException {
        if (definition.at("/status/conditions").valueStream().noneMatch(Settling::isEstablished)) {
            return true;
        }
        var names =
                items(API_SERVICES)
                        .valueStream()
                        .map(one -> one.at("/metadata/name").asString())
                        .toList();
        String group = definition.at("/spec/group").asString();
        return definition
                .at("/spec/versions")
                .valueStream()
                .filter(version -> version.path("served").asBoolean(false))
                .allMatch(version -> names.contains(version.path("name").asString() + "." + group));
    }

    private static boolean isEstablished(JsonNode condition) {
        return condition.path("type").asString().equals("Established")
                && condition.path("status").asString().equals("True");
    }

    private static boolean isRangeJudged(JsonNode range) {
        String wanted = isDeleted(range) ? "False" : "True";
        return range.at("/status/conditions/0/status").asString("").equals(wanted);
    }

    private static boolean isDeleted(JsonNode object) {
        return object.path("metadata").has("deletionTimestamp");
    }
}

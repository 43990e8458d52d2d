package io.trireme.apiserver.registry;

import io.trireme.serving.http.TestPki;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** A conversion webhook, over TLS on loopback. A test may change its answers. */
public final class ConversionDouble implements AutoCloseable {
    private final BiFunction<ObjectNode, String, ObjectNode> conversion;
    private final WebhookDouble webhook =
            new WebhookDouble(review -> this.spoiled.apply(converted(review)));

    final TestPki pki = webhook.pki;

    /** What it was asked, in order. */
    final List<JsonNode> reviews = webhook.reviews;

    /** What becomes of a right answer. */
    volatile UnaryOperator<ObjectNode> spoiled = UnaryOperator.identity();

    /** What lies in {@code spec.size} of v1 lies in {@code spec.box.size} of v2. */
    ConversionDouble() {
        this(ConversionDouble::boxed);
    }

    /**
     * @param conversion makes of an object, which it may change, one of another {@code apiVersion}
     */
    public ConversionDouble(BiFunction<ObjectNode, String, ObjectNode> conversion) {
        this.conversion = conversion;
    }

    int port() {
        return webhook.port();
    }

    /** {@code clientConfig} by URL. */
    public String byUrl() {
        return webhook.byUrl("/convert");
    }

    private ObjectNode converted(ObjectNode review) {
        var request = (ObjectNode) review.remove("request");
        var response = review.putObject("response");
        response.set("uid", request.get("uid"));
        response.putObject("result").put("status", "Success");
        var objects = response.putArray("convertedObjects");
        String wanted = request.path("desiredAPIVersion").asString();
        for (var object : request.path("objects")) {
            objects.add(
                    conversion
                            .apply(((ObjectNode) object).deepCopy(), wanted)
                            .put("apiVersion", wanted));
        }
        return review;
    }

    private static ObjectNode boxed(ObjectNode object, String apiVersion) {
        if (object.path("spec") instanceof ObjectNode spec) {
            if (apiVersion.endsWith("/v2")) {
                var size = spec.remove("size");
                if (size != null) {
                    spec.putObject("box").set("size", size);
                }
            } else if (spec.remove("box") instanceof ObjectNode box) {
                spec.set("size", box.get("size"));
            }
        }
        return object;
    }

    @Override
    public void close() {
        webhook.close();
    }
}

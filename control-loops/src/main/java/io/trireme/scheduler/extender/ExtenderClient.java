package io.trireme.scheduler.extender;

import io.trireme.client.json.ObjectCodec;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.net.ssl.SSLContext;

/** Posts JSON to one extender. Redirects are not followed. */
final class ExtenderClient {
    /** A filter may send back every Node that it received. */
    static final int RESPONSE_MAX_BYTES = 32 << 20;

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final ExtenderConfig config;
    private final HttpClient http;

    ExtenderClient(ExtenderConfig config, SSLContext tls) {
        this.config = config;
        this.http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls)
                        .build();
    }

    /**
     * @throws ExtenderException if the call fails or the response has an {@code Error}
     */
    JsonNode call(String verb, Map<String, ?> arguments) throws InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create(config.urlPrefix() + "/" + verb))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(ObjectCodec.write(arguments)))
                        .build();
        // The JDK's own timeout does not cover the response body.
        var pending =
                http.sendAsync(
                        request,
                        BodyHandlers.limiting(BodyHandlers.ofByteArray(), RESPONSE_MAX_BYTES));
        try {
            var response = pending.get(config.timeout().toNanos(), TimeUnit.NANOSECONDS);
            if (response.statusCode() != 200) {
                throw failure(verb, "status " + response.statusCode());
            }
            JsonNode result = JSON.readTree(response.body());
            String error = field(result, "Error").asString("");
            if (!error.isEmpty()) {
                throw failure(verb, error);
            }
            if (result.isMissingNode()) {
                throw failure(verb, "the response is empty");
            }
            return result;
        } catch (TimeoutException _) {
            throw failure(verb, "no response within " + config.timeout().toMillis() + " ms");
        } catch (ExecutionException e) {
            throw failure(
                    verb,
                    e.getCause() instanceof ConnectException
                            ? "cannot connect"
                            : e.getCause().toString());
        } catch (JacksonException e) {
            throw failure(verb, "the response is not JSON: " + e.getOriginalMessage());
        } finally {
            pending.cancel(true);
        }
    }

    ExtenderException failure(String verb, String problem) {
        return new ExtenderException(config.urlPrefix(), verb + " failed: " + problem);
    }

    /** Go matches field names in any case, and extenders rely on it. */
    static JsonNode field(JsonNode object, String name) {
        return object.propertyStream()
                .filter(property ->
                        property.getKey().equalsIgnoreCase(name) && !property.getValue().isNull())
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}

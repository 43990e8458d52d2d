package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.cache.LruMaps;
import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A program that returns registry credentials, and the cache of its responses. Any thread may call
 * it.
 */
final class CredentialProvider {
    private static final Logger log = LoggerFactory.getLogger(CredentialProvider.class);
    private static final int OUTPUT_BYTES_MAX = 64 * 1024;
    private static final int CACHED_MAX = 256;
    private static final String GLOBAL = "";

    private record Response(String cacheKey, JsonNode auth, Deadline expiry) {}

    private final CredentialProviderConfig config;
    private final Duration timeout;
    private final Commands commands;
    private final Map<String, Response> cache = LruMaps.atMost(CACHED_MAX);

    /** One run at a time, so that pods which start together share its response. */
    private final Semaphore running = new Semaphore(1, true);

    CredentialProvider(CredentialProviderConfig config, Duration timeout) {
        this.config = config;
        this.timeout = timeout;
        this.commands = new Commands(List.of(), config.environment(), OUTPUT_BYTES_MAX);
    }

    String name() {
        return config.name();
    }

    /**
     * @throws IOException or IllegalArgumentException with a message for an Event, which quotes
     *     neither the program's arguments nor its output
     */
    List<Cri.AuthConfig> credentials(ImageReference image)
            throws IOException, InterruptedException {
        if (config.matchImages().stream().noneMatch(entry -> PullSecrets.matches(entry, image))) {
            return List.of();
        }
        Optional<Response> cached = findCached(image);
        Response response = cached.isPresent() ? cached.get() : fetch(image);
        return PullSecrets.credentials(response.auth(), image);
    }

    private Optional<Response> findCached(ImageReference image) {
        return Stream.of(image.name(), image.registry(), GLOBAL)
                .map(cache::get)
                .filter(response -> response != null && !response.expiry().passed())
                .findFirst();
    }

    private Response fetch(ImageReference image) throws IOException, InterruptedException {
        if (!running.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new IOException("it was busy for " + timeout.toSeconds() + " s");
        }
        try {
            Optional<Response> cached = findCached(image);
            Response response = cached.isPresent() ? cached.get() : parse(run(image), image);
            cache.put(response.cacheKey(), response);
            return response;
        } finally {
            running.release();
        }
    }

    private JsonNode run(ImageReference image) throws IOException, InterruptedException {
        var request =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", "CredentialProviderRequest")
                        .put("apiVersion", config.apiVersion())
                        .put("image", image.name());
        try {
            var result = commands.execute(config.command(), request + "\n", timeout);
            if (result.exitCode() != 0) {
                log.atWarn()
                        .addKeyValue(
                                "reason", Commands.failure(List.of(name()), result).getMessage())
                        .log("credential provider failed");
                throw new IOException(
                        "it exited with code " + result.exitCode() + "; see the agent's log");
            }
            return ObjectCodec.read(result.stdout().getBytes(UTF_8), JsonNode.class);
        } catch (CommandException e) {
            throw new IOException(
                    e.getCause() instanceof TimeoutException
                            ? "it did not finish within " + timeout.toSeconds() + " s"
                            : e.getMessage(),
                    e);
        } catch (MalformedObjectException _) {
            throw new IOException(
                    "its output is not JSON of at most " + OUTPUT_BYTES_MAX + " bytes");
        }
    }

    private Response parse(JsonNode output, ImageReference image) throws IOException {
        if (!output.path("kind").asString("").equals("CredentialProviderResponse")
                || !output.path("apiVersion").asString("").equals(config.apiVersion())) {
            throw new IOException(
                    "its output is not a CredentialProviderResponse of " + config.apiVersion());
        }
        String key =
                switch (output.path("cacheKeyType").asString("")) {
                    case "Image" -> image.name();
                    case "Registry" -> image.registry();
                    case "Global" -> GLOBAL;
                    default ->
                            throw new IOException("cacheKeyType must be Image, Registry or Global");
                };
        Duration lifetime =
                output.hasNonNull("cacheDuration")
                        ? CredentialProviderConfig.duration(output, "cacheDuration")
                        : config.defaultCacheDuration();
        return new Response(key, output.path("auth"), Deadline.in(lifetime));
    }
}

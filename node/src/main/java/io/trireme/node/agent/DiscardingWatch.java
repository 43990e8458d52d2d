package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ResourceType;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.json.WatchEventReader;
import io.trireme.common.loop.Backoff;
import io.trireme.node.AgentWatch;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URLEncoder;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A watch that makes an informer's requests, but decodes only the event from which it resumes.
 * Thousands of nodes in one process cannot each keep all Nodes. One thread runs it.
 */
final class DiscardingWatch {
    private static final Logger log = LoggerFactory.getLogger(DiscardingWatch.class);
    private static final byte[] BOOKMARK = "{\"type\":\"BOOKMARK\"".getBytes(UTF_8);
    private static final int TIMEOUT_SECONDS_MIN = 300;

    private final AgentWatch<?> watch;
    private final InformerOptions options;
    private final ApiClient client;
    private final RandomGenerator random;
    private final CountDownLatch opened = new CountDownLatch(1);

    /** With its jitter, the pauses of an informer. */
    private final Backoff backoff = new Backoff(Duration.ofMillis(800), Duration.ofSeconds(15));

    /** Where the watch begins until it has an event. If empty, it asks for the initial events. */
    private Optional<String> firstVersion;

    /** Empty during the initial events, which a bookmark ends. */
    private Optional<byte[]> lastEvent = Optional.empty();

    DiscardingWatch(
            AgentWatch<?> watch,
            String nodeName,
            Optional<String> firstVersion,
            ApiClient client,
            RandomGenerator random) {
        this.firstVersion = firstVersion;
        this.watch = watch;
        this.options = watch.options(nodeName);
        this.client = client;
        this.random = random;
    }

    boolean awaitOpen(Duration limit) throws InterruptedException {
        return opened.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs until it is interrupted. */
    void run() throws InterruptedException {
        while (true) {
            try (ApiStream stream = client.stream(nextCall())) {
                read(stream);
            } catch (ApiClientException e) {
                lastEvent = Optional.empty();
                firstVersion = Optional.empty();
                report(e.getMessage());
            } catch (ApiUnreachableException e) {
                log.atDebug().setCause(e).log("watch lost its server");
            }
            Duration pause = backoff.next();
            Thread.sleep(pause.plusNanos(random.nextLong(pause.toNanos())));
        }
    }

    /**
     * @throws ApiClientException if the last event was an error, such as 410
     */
    private ApiCall nextCall() {
        String start =
                lastEvent
                        .map(line ->
                                WatchEventReader.read(line, watch.kind()).object().getMetadata())
                        .map(metadata -> metadata.getResourceVersion())
                        .or(() -> firstVersion)
                        .map(version -> "resourceVersion=" + version)
                        .orElse("resourceVersionMatch=NotOlderThan&sendInitialEvents=true");
        String selector =
                options.fieldSelector().isEmpty()
                        ? ""
                        : "&fieldSelector=" + URLEncoder.encode(options.fieldSelector(), UTF_8);
        return ApiCall.get(
                "%s?allowWatchBookmarks=true%s&%s&timeoutSeconds=%s&watch=true"
                        .formatted(
                                ResourceType.of(watch.kind()).collectionPath(options.namespace()),
                                selector,
                                start,
                                TIMEOUT_SECONDS_MIN + random.nextInt(TIMEOUT_SECONDS_MIN)));
    }

    private void read(ApiStream stream) throws InterruptedException {
        if (stream.status() != 200) {
            report("status " + stream.status());
            return;
        }
        backoff.reset();
        opened.countDown();
        for (var line = stream.nextLine(); line.isPresent(); line = stream.nextLine()) {
            if (line.get().length > 0
                    && (lastEvent.isPresent()
                            || firstVersion.isPresent()
                            || Arrays.mismatch(line.get(), BOOKMARK) == BOOKMARK.length)) {
                lastEvent = line;
            }
        }
    }

    private void report(String reason) {
        log.atWarn()
                .addKeyValue("kind", watch.kind().getSimpleName())
                .addKeyValue("reason", reason)
                .log("watch was rejected; retrying");
    }
}

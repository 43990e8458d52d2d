package io.trireme.config.admin;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ConfigException;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A response that may be larger than the heap, or take longer than a request may. Each line is
 * {@code {"item": …}}, or {@code {"error": "…"}}, which is the last. Blank lines keep a load
 * balancer from closing the connection while the server works.
 */
public final class JsonStream {
    private static final Logger log = LoggerFactory.getLogger(JsonStream.class);
    private static final Duration KEEPALIVE = Duration.ofSeconds(3);

    private final BodySink sink;
    private final ReentrantLock writing = new ReentrantLock();
    private final CountDownLatch done = new CountDownLatch(1);

    /** The server's work. It is interrupted if the client disconnects. */
    public interface Producer {
        void writeTo(JsonStream stream) throws IOException;
    }

    private JsonStream(BodySink sink) {
        this.sink = sink;
    }

    public static ApiReply.Streaming reply(Producer producer) {
        return new ApiReply.Streaming(
                200,
                HttpHeaders.of("Content-Type", "application/json").and("Cache-Control", "no-store"),
                sink -> new JsonStream(sink).run(producer));
    }

    /** Sends one item, and blocks while the client is behind. */
    public void send(Record item) throws IOException {
        writeLine(JsonMapper.shared().writeValueAsBytes(Map.of("item", item)));
    }

    /**
     * Reads the next item on the client.
     *
     * @throws IOException if the server reports an error, or the response ends without an item
     */
    public static <T> T next(ApiStream response, Class<T> type)
            throws IOException, InterruptedException {
        try {
            byte[] line;
            do {
                line =
                        response.nextLine()
                                .orElseThrow(
                                        () -> new IOException("the server's response ended early"));
            } while (line.length == 0);
            JsonNode json = JsonMapper.shared().readTree(line);
            if (json.has("error")) {
                throw new IOException(json.path("error").asString());
            }
            return JsonMapper.shared().treeToValue(json.required("item"), type);
        } catch (ApiUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        } catch (JacksonException e) {
            throw new IOException("the server's response is malformed or ended early", e);
        }
    }

    private void run(Producer producer) throws IOException, InterruptedException {
        writeLine(new byte[0]);
        Thread worker = Thread.currentThread();
        Thread keepalive = Thread.ofVirtual().name("keepalive").start(() -> keepAlive(worker));
        try {
            producer.writeTo(this);
        } catch (IOException
                | UncheckedIOException
                | ConfigException
                | RejectedException
                | StoreException e) {
            log.atWarn().addKeyValue("reason", e).log("streamed request failed");
            writeLine(
                    JsonMapper.shared()
                            .writeValueAsBytes(
                                    Map.of(
                                            "error",
                                            Objects.toString(e.getMessage(), e.toString()))));
        } finally {
            done.countDown();
            keepalive.join();
        }
    }

    private void keepAlive(Thread worker) {
        try {
            while (!done.await(KEEPALIVE.toMillis(), TimeUnit.MILLISECONDS)) {
                writeLine(new byte[0]);
            }
        } catch (IOException | InterruptedException _) {
            worker.interrupt();
        }
    }

    private void writeLine(byte[] json) throws IOException {
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        writing.lock();
        try {
            sink.write(line);
            sink.flush();
        } finally {
            writing.unlock();
        }
    }
}

package io.trireme.serving.http;

import static io.trireme.serving.http.Wire.LIMIT;
import static io.trireme.serving.http.Wire.LIMITS;
import static io.trireme.serving.http.Wire.streaming;
import static io.trireme.serving.http.Wire.text;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.BodySource;
import io.trireme.apiserver.BodyWriter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;

/** Bodies that a thread and an event loop write in turns. */
final class RelayIT {
    private static final Duration LONG = Duration.ofHours(1);
    private static final byte[] NOTHING = {};

    @TempDir Path directory;
    private Wire wire;
    private HttpClient client;

    /** How the writer ended: with its exception, or empty. */
    private final CompletableFuture<Optional<Exception>> end = new CompletableFuture<>();

    @BeforeEach
    void open() {
        wire = new Wire(directory);
    }

    @AfterEach
    void close() {
        client.shutdownNow();
        wire.close();
    }

    private InputStream get(Version version, BodyWriter writer) throws Exception {
        return get(version, LIMITS.stallMax(), writer);
    }

    private InputStream get(Version version, Duration stallMax, BodyWriter writer)
            throws Exception {
        BodyWriter observed =
                sink -> {
                    try {
                        writer.writeTo(sink);
                        end.complete(Optional.empty());
                    } catch (IOException | InterruptedException | RuntimeException e) {
                        end.complete(Optional.of(e));
                        throw e;
                    }
                };
        wire.serve(
                LIMITS.toBuilder().stallMax(stallMax).build(),
                (_, target) -> target.send(streaming(observed)));
        client = wire.client(version);
        var request = wire.request("/").header("Accept-Encoding", "gzip").build();
        return client.send(request, BodyHandlers.ofInputStream()).body();
    }

    private Optional<Exception> awaitEnd() throws Exception {
        return end.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private static byte[] line(int number) {
        return (number + "\n").getBytes(UTF_8);
    }

    /** Time limits of a few microseconds end the loop's period at every point of its work. */
    @ParameterizedTest
    @EnumSource
    void linesStayInOrderOverManyHandOvers(Version version) throws Exception {
        var next = new int[1];
        var byLoop = new AtomicInteger();
        BodySource source =
                onMore -> {
                    assertFalse(Thread.currentThread().isVirtual());
                    if (next[0] % 7 == 0) {
                        return Optional.empty();
                    }
                    onMore.run();
                    byLoop.incrementAndGet();
                    return Optional.of(line(next[0]++));
                };
        BodyWriter writer =
                sink -> {
                    for (int round = 0; round < 400; round++) {
                        sink.write(line(next[0]++));
                        sink.flush();
                        var limit = round % 4 == 0 ? LONG : Duration.ofNanos(round * 500L);
                        assertTrue(sink.relay(source, limit));
                    }
                };
        try (var lines = new BufferedReader(new InputStreamReader(get(version, writer), UTF_8))) {
            int count = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                assertEquals(Integer.toString(count++), line);
            }
            assertEquals(Optional.empty(), awaitEnd());
            assertEquals(400 + byLoop.get(), count);
            assertTrue(byLoop.get() > 0);
        }
    }

    @Test
    void threadTakesOverOnlyAfterTheWriteInProgress() throws Exception {
        var thread = new CompletableFuture<Thread>();
        var polling = new CountDownLatch(1);
        var proceed = new Semaphore(0);
        var polls = new AtomicInteger();
        BodySource source =
                onMore -> {
                    polls.incrementAndGet();
                    polling.countDown();
                    proceed.acquireUninterruptibly();
                    onMore.run();
                    return Optional.of(line(1));
                };
        BodyWriter writer =
                sink -> {
                    thread.complete(Thread.currentThread());
                    sink.flush();
                    assertThrows(InterruptedException.class, () -> sink.relay(source, LONG));
                    sink.write(line(2));
                };
        try (var body = get(Version.HTTP_1_1, writer)) {
            try {
                assertTrue(polling.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
                thread.get().interrupt();
                await().atMost(LIMIT).until(() -> thread.get().getState() == Thread.State.BLOCKED);
            } finally {
                proceed.release(Integer.MAX_VALUE);
            }
            String received = new String(body.readAllBytes(), UTF_8);
            assertEquals("1\n".repeat(polls.get()) + "2\n", received);
        }
    }

    @Test
    void compressedBodyArrivesWriteByWrite() throws Exception {
        byte[] first = text(ReplyBody.GZIP_ABOVE_BYTES + 1);
        var polls = new AtomicInteger();
        var wake = new CompletableFuture<Runnable>();
        BodySource source =
                onMore -> {
                    wake.complete(onMore);
                    return polls.incrementAndGet() == 1 ? Optional.of(line(1)) : Optional.empty();
                };
        BodyWriter writer =
                sink -> {
                    sink.write(first);
                    sink.flush();
                    assertTrue(sink.relay(source, LONG));
                    sink.write(line(2));
                };
        try (var body = new GZIPInputStream(get(Version.HTTP_2, writer))) {
            assertArrayEquals(first, body.readNBytes(first.length));
            assertArrayEquals(line(1), body.readNBytes(2));
            wake.get().run();
            assertArrayEquals(line(2), body.readAllBytes());
        }
    }

    private static BodyWriter endless(AtomicLong taken, AtomicInteger handOvers) {
        byte[] chunk = text(64 << 10);
        BodySource source =
                onMore -> {
                    taken.addAndGet(chunk.length);
                    onMore.run();
                    return Optional.of(chunk);
                };
        return sink -> {
            sink.flush();
            while (sink.isOpen() && sink.relay(source, LONG)) {
                handOvers.incrementAndGet();
            }
        };
    }

    @ParameterizedTest
    @EnumSource
    void clientThatReadsNothingStopsThePollsAndIsCutOff(Version version) throws Exception {
        var taken = new AtomicLong();
        try (var _ = get(version, Duration.ofMillis(300), endless(taken, new AtomicInteger()))) {
            var failure = assertInstanceOf(IOException.class, awaitEnd().orElseThrow());
            assertTrue(failure.getMessage().contains("read no bytes"), failure.getMessage());
            assertTrue(taken.get() < 64 << 20, "took " + taken);
        }
    }

    @Test
    void bodyContinuesWhenASlowClientCatchesUp() throws Exception {
        var handOvers = new AtomicInteger();
        var thread = new CompletableFuture<Thread>();
        var taken = new AtomicLong();
        BodyWriter writer =
                sink -> {
                    thread.complete(Thread.currentThread());
                    endless(taken, handOvers).writeTo(sink);
                };
        try (var body = get(Version.HTTP_1_1, writer)) {
            await().atMost(LIMIT).until(() -> waitsForItsClient(thread.get()));
            byte[] chunk = text(64 << 10);
            for (long left = taken.get() + 4L * chunk.length; left > 0; left -= chunk.length) {
                assertArrayEquals(chunk, body.readNBytes(chunk.length));
            }
            assertTrue(handOvers.get() > 0);
        }
    }

    private static boolean waitsForItsClient(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitCapacity"));
    }

    @Test
    void failureOfTheSourceReachesTheThreadAndCutsTheBodyOff() throws Exception {
        var failure = new IllegalStateException("cannot encode");
        var proceed = new CountDownLatch(1);
        BodyWriter writer =
                sink -> {
                    sink.flush();
                    proceed.await();
                    sink.relay(
                            _ -> {
                                throw failure;
                            },
                            LONG);
                };
        try (var body = get(Version.HTTP_2, writer)) {
            proceed.countDown();
            assertSame(failure, awaitEnd().orElseThrow());
            assertThrows(IOException.class, body::readAllBytes);
        }
    }

    /** As a watch without events. */
    private static BodyWriter idle(CountDownLatch polled) {
        return sink -> {
            sink.onClose(Thread.currentThread()::interrupt);
            sink.flush();
            BodySource source =
                    _ -> {
                        polled.countDown();
                        return Optional.of(NOTHING);
                    };
            assertThrows(InterruptedException.class, () -> sink.relay(source, LONG));
            assertFalse(sink.isOpen());
        };
    }

    @ParameterizedTest
    @EnumSource
    void drainEndsTheBodyCleanly(Version version) throws Exception {
        var polled = new CountDownLatch(1);
        try (var body = get(version, idle(polled))) {
            assertTrue(polled.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
            wire.server().close();
            assertEquals(Optional.empty(), awaitEnd());
            assertEquals(-1, body.read());
        }
    }

    @Test
    void clientThatLeavesEndsTheRelay() throws Exception {
        var polled = new CountDownLatch(1);
        try (var _ = get(Version.HTTP_2, idle(polled))) {
            assertTrue(polled.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
        assertEquals(Optional.empty(), awaitEnd());
    }
}

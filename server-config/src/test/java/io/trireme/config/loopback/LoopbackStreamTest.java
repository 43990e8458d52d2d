package io.trireme.config.loopback;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.codec.WatchItem;
import io.trireme.apiserver.BodySource;
import io.trireme.client.ApiUnreachableException;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

final class LoopbackStreamTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration FOREVER = Duration.ofDays(1);

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> lines(LoopbackStream stream) throws InterruptedException {
        var lines = new ArrayList<String>();
        for (var line = stream.nextLine(); line.isPresent(); line = stream.nextLine()) {
            lines.add(new String(line.get(), StandardCharsets.UTF_8));
        }
        return lines;
    }

    @Test
    void linesAreWholeHoweverTheyWereWritten() throws InterruptedException {
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        sink -> {
                            sink.write(bytes("on"));
                            sink.write(bytes("e\ntwo\nth"));
                            sink.write(bytes("ree"));
                        });
        assertEquals(List.of("one", "two", "three"), lines(stream));
    }

    @Test
    void wholeBodyIsSplitToo() throws InterruptedException {
        var stream = LoopbackStream.of(410, new TreeMap<>(), bytes("gone\n"));
        assertEquals(410, stream.status());
        assertEquals(List.of("gone"), lines(stream));
    }

    @Test
    void failureOfTheWriterReachesTheReader() {
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        _ -> {
                            throw new IOException("cut");
                        });
        assertThrows(ApiUnreachableException.class, stream::nextLine);
    }

    @Test
    void writerIsHeldBackByASlowReaderAndGoesOn() throws InterruptedException {
        var written = new AtomicInteger();
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        sink -> {
                            for (int i = 0; i < 1_000; i++) {
                                sink.write(bytes(i + "\n"));
                                written.incrementAndGet();
                            }
                        });
        // It stands still at the size of the queue until something is read.
        await().atMost(LIMIT).during(Duration.ofMillis(200)).until(() -> written.get() == 64);
        assertEquals(1_000, lines(stream).size());
    }

    @Test
    void closeRunsTheWritersActionOnceAndEndsTheReader() throws InterruptedException {
        var actions = new AtomicInteger();
        var failed = new AtomicBoolean();
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        sink -> {
                            sink.onClose(actions::incrementAndGet);
                            try {
                                while (true) {
                                    sink.write(bytes("x\n"));
                                }
                            } catch (IOException e) {
                                failed.set(true);
                                throw e;
                            }
                        });
        stream.nextLine();
        stream.close();
        stream.close();
        await().atMost(LIMIT).until(() -> failed.get() && actions.get() == 1);
    }

    /** Yields the chunks in order, and always has more. */
    private static BodySource source(
            List<Thread> pollers, Supplier<Optional<byte[]>> last, String... chunks) {
        var left = new ArrayDeque<>(List.of(chunks));
        return onMore -> {
            pollers.add(Thread.currentThread());
            onMore.run();
            return left.isEmpty() ? last.get() : Optional.of(bytes(left.remove()));
        };
    }

    @Test
    void readerPollsARelayedSourceBetweenTheWrites() throws InterruptedException {
        var pollers = new CopyOnWriteArrayList<Thread>();
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        sink -> {
                            sink.write(bytes("1\n"));
                            sink.relay(
                                    source(pollers, Optional::empty, "", "2\n", "", "3\n"),
                                    FOREVER);
                            sink.write(bytes("4\n"));
                        });

        assertEquals(List.of("1", "2", "3", "4"), lines(stream));
        assertEquals(
                Collections.nCopies(4, Thread.currentThread()), pollers.subList(1, pollers.size()));
    }

    @Test
    void bytesThatAreReadyBeforeARelayAreNotOvertaken() throws InterruptedException {
        var source = source(new CopyOnWriteArrayList<>(), Optional::empty, "1\n", "2\n");
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        sink -> {
                            sink.relay(source, FOREVER);
                            sink.relay(source, FOREVER);
                        });

        assertEquals(List.of("1", "2"), lines(stream));
    }

    @Test
    void failureOfARelayedSourceCutsTheStreamOff() {
        var source =
                source(
                        new CopyOnWriteArrayList<>(),
                        () -> {
                            throw new IllegalStateException("on purpose");
                        },
                        "");
        var stream =
                LoopbackStream.start(200, new TreeMap<>(), sink -> sink.relay(source, FOREVER));

        assertThrows(ApiUnreachableException.class, stream::nextLine);
    }

    @Test
    void closeEndsARelay() throws InterruptedException {
        var polled = new CountDownLatch(1);
        var returned = new CountDownLatch(1);
        BodySource silent =
                _ -> {
                    polled.countDown();
                    return Optional.of(new byte[0]);
                };
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        sink -> {
                            sink.relay(silent, FOREVER);
                            returned.countDown();
                        });
        polled.await();

        stream.close();

        assertTrue(returned.await(1, TimeUnit.MINUTES));
    }

    @Test
    void storedEventsKeepTheirPlaceBetweenLines() throws InterruptedException {
        var event = new WatchItem.Stored("ADDED", bytes("{}"), 7);
        var polls =
                List.of(
                                Optional.of(List.<WatchItem>of(event, event)),
                                Optional.<List<WatchItem>>empty())
                        .iterator();
        var source =
                new BodySource() {
                    @Override
                    public Optional<byte[]> poll(Runnable onMore) {
                        onMore.run();
                        return Optional.of(new byte[0]);
                    }

                    @Override
                    public Optional<List<WatchItem>> pollStored(Runnable onMore) {
                        onMore.run();
                        return polls.next();
                    }
                };
        var stream =
                LoopbackStream.start(
                        200,
                        new TreeMap<>(),
                        sink -> {
                            sink.write(bytes("before\n"));
                            assertTrue(sink.relay(source, FOREVER));
                            sink.write(bytes("after\n"));
                        });

        var seen = new ArrayList<Object>();
        for (var item = stream.nextItem(); item.isPresent(); item = stream.nextItem()) {
            seen.add(
                    item.get() instanceof WatchItem.Line(byte[] json)
                            ? new String(json, StandardCharsets.UTF_8)
                            : item.get());
        }

        assertEquals(List.of("before", event, event, "after"), seen);
    }
}

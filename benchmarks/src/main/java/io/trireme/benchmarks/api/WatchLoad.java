package io.trireme.benchmarks.api;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpMethod;
import io.trireme.benchmarks.load.LatencyHistogram;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Many watchers of the same objects, which change one after the other at a steady rate. Each change
 * carries the time when it was sent, so that each event tells how late it came.
 */
public final class WatchLoad {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String WATCH =
            CONFIG_MAPS + "?watch=true&labelSelector=watched&timeoutSeconds=3600&resourceVersion=";

    /** A single one would change no faster than one write after the other is committed. */
    private static final int OBJECTS = 20;

    private static final String SENT = "sent-";
    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int CONFLICT = 409;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final HttpConnections watchers;
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();

    /** Of the run under way; all events of the one before have come when it begins. */
    private volatile LatencyHistogram latencies = new LatencyHistogram();

    public WatchLoad(HttpConnections watchers) {
        this.watchers = watchers;
    }

    /**
     * @param latencies from sending a change until a watcher has its event
     */
    public record Result(long changes, LatencyHistogram latencies) {}

    /**
     * Opens the watches and waits until each has delivered every object.
     *
     * @param version as {@link #writeObjects} returned it
     */
    public void open(String version) {
        for (int i = 0; i < watchers.count(); i++) {
            new Watcher(i).watchFrom(version);
        }
        await((long) watchers.count() * OBJECTS);
    }

    private static String name(int change) {
        return "watched-" + change % OBJECTS;
    }

    /**
     * Creates or changes each object once, and returns the resourceVersion from before that. Call
     * it before the watchers connect, because servers close idle connections.
     */
    public static String writeObjects(HttpConnections writer) throws InterruptedException {
        String version =
                writer.call(HttpMethod.GET, CONFIG_MAPS + "?fieldSelector=metadata.name%3Dnone", "")
                        .require(OK)
                        .findVersion()
                        .orElseThrow();
        for (int i = 0; i < OBJECTS; i++) {
            String body = body(name(i), BodyTemplate.digits(System.nanoTime()));
            var created =
                    writer.call(HttpMethod.POST, CONFIG_MAPS, body).require(CREATED, CONFLICT);
            if (created.status() == CONFLICT) {
                writer.call(HttpMethod.PUT, CONFIG_MAPS + "/" + name(i), body).require(OK);
            }
        }
        return version;
    }

    /**
     * Changes the objects and waits until every watcher has every change.
     *
     * @throws IllegalStateException if one has not, or a write failed
     */
    public Result run(HttpConnections writer, int perSecond, Duration length)
            throws InterruptedException {
        latencies = new LatencyHistogram();
        long before = events.get();
        long changes = perSecond * length.toSeconds();
        var answered = new CountDownLatch((int) changes);
        var failed = new AtomicLong();
        List<BodyTemplate> bodies =
                IntStream.range(0, OBJECTS)
                        .mapToObj(i -> new BodyTemplate(body(name(i), BodyTemplate.NUMBER)))
                        .toList();
        long began = System.nanoTime();
        for (int i = 0; i < changes; i++) {
            long due = began + i * TimeUnit.SECONDS.toNanos(1) / perSecond;
            for (long now = System.nanoTime(); now < due; now = System.nanoTime()) {
                LockSupport.parkNanos(due - now);
            }
            long sent = System.nanoTime();
            writer.put(
                    i % writer.count(),
                    CONFIG_MAPS + "/" + name(i),
                    bodies.get(i % OBJECTS).with(sent),
                    status -> {
                        if (status != OK) {
                            failed.incrementAndGet();
                        }
                        answered.countDown();
                    });
        }
        boolean all = answered.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
        if (!all || failed.get() > 0) {
            throw new IllegalStateException(
                    failed + " changes failed, " + answered.getCount() + " have no answer");
        }
        await(before + changes * watchers.count());
        return new Result(changes, latencies);
    }

    private void await(long wanted) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (events.get() < wanted) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException(
                        "%d of %d events came; %d watches ended"
                                .formatted(events.get(), wanted, ended.get()));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static String body(String name, String sentNanos) {
        return "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\""
                + name
                + "\",\"labels\":{\"watched\":\"\"}},\"data\":{\"time\":\""
                + SENT
                + sentNanos
                + "\"}}";
    }

    /**
     * One watcher. kube-apiserver ends a watch that falls behind, so it resumes as an informer
     * would, and the delay counts.
     */
    private final class Watcher implements Receiver {
        private static final int DIGITS = BodyTemplate.NUMBER.length();

        private final int connection;
        private Frames stream;
        private String from;

        /** Where the time was in the last event, which is where it is in the next. */
        private int at;

        Watcher(int connection) {
            this.connection = connection;
        }

        void watchFrom(String version) {
            from = version;
            stream = new Frames();
            watchers.get(connection, WATCH + version, this);
        }

        @Override
        public void part(ByteBuf bytes) {
            long now = System.nanoTime();
            stream.split(bytes, event -> take(event, now));
        }

        private void take(ByteBuf event, long now) {
            if (!isMark(event, at)) {
                at = Math.max(0, event.toString(StandardCharsets.US_ASCII).indexOf(SENT));
            }
            if (isMark(event, at)) {
                long sent = 0;
                for (int i = 0; i < DIGITS; i++) {
                    sent = 10 * sent + event.getByte(at + SENT.length() + i) - '0';
                }
                latencies.add(now - sent);
                events.incrementAndGet();
            }
        }

        private static boolean isMark(ByteBuf event, int at) {
            if (event.readableBytes() < at + SENT.length() + DIGITS) {
                return false;
            }
            for (int i = 0; i < SENT.length(); i++) {
                if (event.getByte(at + i) != SENT.charAt(i)) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void ended(int status) {
            ended.incrementAndGet();
            if (status == OK) {
                // A watch may end before its first event.
                watchFrom(stream.findLastVersion().orElse(from));
            }
        }
    }
}

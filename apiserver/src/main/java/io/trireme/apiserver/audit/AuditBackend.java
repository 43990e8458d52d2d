package io.trireme.apiserver.audit;

import io.trireme.apiserver.metrics.LabelledMetrics;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A sink behind a queue, and the thread that moves events from one to the other. */
final class AuditBackend implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditBackend.class);

    /** Kubernetes' value of the label {@code plugin} for events that found their queue full. */
    private static final String BUFFERED = "buffered";

    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(2);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final String name;
    private final AuditSink sink;
    private final AuditQueue queue;
    private final LabelledMetrics.Counter errors;
    private final Thread thread;
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    AuditBackend(
            String name,
            AuditSink sink,
            AuditQueue.Limits limits,
            Thread.Builder threads,
            LabelledMetrics.Counter errors) {
        this.name = name;
        this.sink = sink;
        this.queue = new AuditQueue(limits);
        this.errors = errors;
        this.thread = threads.name("audit-" + name).unstarted(this::run);
    }

    void start() {
        errors.initialize(name);
        errors.initialize(BUFFERED);
        thread.start();
    }

    void offer(AuditEvent event) {
        if (!queue.offer(event)) {
            drop(1, BUFFERED, "the queue is full or closed");
        }
    }

    private void run() {
        var json = new EventJson();
        try {
            for (var batch = queue.take(); !batch.isEmpty(); batch = queue.take()) {
                write(encode(batch, json));
            }
        } catch (InterruptedException _) {
            // The flush took too long; close() reports the dropped events.
        }
    }

    private List<byte[]> encode(List<AuditEvent> batch, EventJson json) {
        var encoded = new ArrayList<byte[]>(batch.size());
        for (var event : batch) {
            try {
                encoded.add(json.encode(event));
            } catch (RuntimeException e) {
                // The message is left out, because it may quote a body.
                drop(1, name, "cannot encode an event: " + e.getClass().getName());
            }
        }
        return encoded;
    }

    private void write(List<byte[]> batch) throws InterruptedException {
        try {
            sink.write(batch);
        } catch (IOException | RuntimeException e) {
            drop(batch.size(), name, e.toString());
        }
    }

    /** Counts every loss, and logs at most once a minute. */
    private void drop(int count, String plugin, String reason) {
        errors.add(count, plugin);
        long total = dropped.addAndGet(count);
        long due = nextLogNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextLogNanos.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
            LOG.atWarn()
                    .addKeyValue("backend", name)
                    .addKeyValue("droppedSinceStart", total)
                    .addKeyValue("reason", reason)
                    .log("audit events dropped");
        }
    }

    /** Writes the queued events, for a bounded time. */
    @Override
    public void close() {
        queue.close();
        try {
            if (!thread.join(FLUSH_LIMIT)) {
                thread.interrupt();
                LOG.atWarn()
                        .addKeyValue("backend", name)
                        .addKeyValue("queued", queue.size())
                        .log("audit events dropped at shutdown");
            }
        } catch (InterruptedException _) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}

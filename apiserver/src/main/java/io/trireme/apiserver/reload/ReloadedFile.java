package io.trireme.apiserver.reload;

import io.trireme.apiserver.metrics.LabelledMetrics;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An optional configuration file that is applied again when it changes. Content that cannot be used
 * is logged and counted once, and the last configuration stays. One thread reads and polls.
 */
public final class ReloadedFile {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadedFile.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final String kind;
    private final LabelledMetrics.Counter reloads;

    /** The file of the latest switch, until a poll takes it. */
    private final AtomicReference<Path> next = new AtomicReference<>();

    private volatile Optional<Path> file;

    /** The file's content at the last read, valid or not; empty if it was unreadable. */
    private byte[] content = new byte[0];

    /** The user of a file's content. */
    public interface Target {
        /**
         * @throws IllegalArgumentException the content is rejected, and nothing has changed
         */
        void apply(byte[] content) throws InterruptedException;
    }

    /** The work of each second, which includes a {@link #poll}. */
    public interface Round {
        void run() throws InterruptedException;
    }

    /**
     * @param kind what the file configures, as in the name of Kubernetes' metric
     */
    public ReloadedFile(String kind, Optional<Path> file, LabelledMetrics metrics) {
        this.kind = kind;
        this.file = file;
        this.reloads =
                (file.isPresent() ? metrics : new LabelledMetrics())
                        .counter(
                                "apiserver_" + kind + "_config_controller_automatic_reloads_total",
                                "Reloads of the " + kind + " configuration, by result.",
                                "status");
        reloads.initialize("success");
        reloads.initialize("failure");
    }

    public boolean isConfigured() {
        return file.isPresent();
    }

    /** Reads the content with which the next poll compares. */
    public byte[] read() throws IOException {
        content = new byte[0];
        content = Files.readAllBytes(file.orElseThrow());
        return content;
    }

    /** The next poll applies this file even if its content is the same: it may name other files. */
    public void switchTo(Path other) {
        next.set(other);
    }

    /** Runs a round each second, until the thread is interrupted. */
    public static void repeat(Round round) {
        try {
            while (true) {
                round.run();
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            // The owner closes.
        }
    }

    /** Applies the file if it has changed. */
    public void poll(Target target) throws InterruptedException {
        poll(target, false);
    }

    /** Applies the file even if it is unchanged. The same content is not logged as wrong twice. */
    public void retry(Target target) throws InterruptedException {
        poll(target, true);
    }

    private void poll(Target target, boolean always) throws InterruptedException {
        var switched = Optional.ofNullable(next.getAndSet(null));
        boolean other = switched.isPresent();
        if (other) {
            file = switched;
        }
        byte[] before = content;
        try {
            if (!Arrays.equals(before, read()) || other || always) {
                target.apply(content);
                reloads.increment("success");
                LOG.atInfo().addKeyValue("kind", kind).log("reloaded a configuration file");
            }
        } catch (IOException | RuntimeException e) {
            boolean news = other || !Arrays.equals(before, content);
            if (news && !Thread.currentThread().isInterrupted()) {
                reloads.increment("failure");
                LOG.atError()
                        .addKeyValue("kind", kind)
                        .addKeyValue("file", file.orElseThrow())
                        .addKeyValue(
                                "reason",
                                e instanceof IllegalArgumentException ? e.getMessage() : e)
                        .log("cannot reload a configuration file; keeping the last one");
            }
        }
    }
}

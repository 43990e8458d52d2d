package io.trireme.election;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectWatch;
import io.trireme.client.ResourceClient;
import io.trireme.client.WatchOptions;
import io.trireme.client.WatchedEvent;
import io.trireme.common.loop.Backoff;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells each state of one Lease as soon as the server does, on a thread of its own. It may miss
 * some, and show an old one after it was opened anew: the elector looks for itself too, if seldom.
 * Who may not watch Leases is elected all the same, only later.
 */
final class LeaseWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseWatch.class);

    /** From the server's cache, so that it opens without a quorum too. */
    private static final String ANY_VERSION = "0";

    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    /** A server that ends watches sooner has none to give: the pauses before the next grow. */
    private static final Duration USEFUL_MIN = Duration.ofSeconds(5);

    private final ElectionConfig config;
    private final ResourceClient<Lease> leases;
    private final Consumer<Optional<Lease>> seen;
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param seen told of each state; empty when the Lease was deleted
     */
    LeaseWatch(
            ElectionConfig config, ResourceClient<Lease> leases, Consumer<Optional<Lease>> seen) {
        this.config = requireNonNull(config, "config");
        this.leases = requireNonNull(leases, "leases");
        this.seen = requireNonNull(seen, "seen");
        this.thread =
                Thread.ofVirtual().name("lease-watch-" + config.leaseName()).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        var backoff = new Backoff(PAUSE_MIN, PAUSE_MAX);
        try {
            while (!closed) {
                long openedAt = System.nanoTime();
                try {
                    follow();
                } catch (RuntimeException | Error e) {
                    report(e);
                }
                if (System.nanoTime() - openedAt >= USEFUL_MIN.toNanos()) {
                    backoff.reset();
                }
                Thread.sleep(backoff.next());
            }
        } catch (InterruptedException _) {
            // Being closed.
        }
    }

    private void follow() throws InterruptedException {
        String one = "metadata.name=" + config.leaseName();
        var options = new WatchOptions("", one, ANY_VERSION, false, LIMIT);
        try (ObjectWatch<Lease> watch = leases.watch(config.namespace(), options)) {
            for (var event = watch.next(); event.isPresent(); event = watch.next()) {
                tell(event.get());
            }
        }
    }

    private void tell(WatchedEvent<Lease> event) {
        switch (event.kind()) {
            case ADDED, MODIFIED -> seen.accept(Optional.of(event.object()));
            case DELETED -> seen.accept(Optional.empty());
            case BOOKMARK -> {
                // Says nothing of the Lease.
            }
        }
    }

    /** The elector tells of outages: without this watch it only looks more often. */
    private void report(Throwable failure) {
        boolean understood =
                failure instanceof ApiClientException || failure instanceof ApiUnreachableException;
        log.atLevel(understood ? Level.DEBUG : Level.ERROR)
                .addKeyValue("lease", config.leaseName())
                .addKeyValue("reason", failure.toString())
                .setCause(understood ? null : failure)
                .log("lease watch failed");
    }

    /** The thread ends soon after; nothing waits for it. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}

package io.trireme.operations.status;

import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.ObjectReader;
import io.trireme.config.HostPort;
import io.trireme.config.SettingsReport;
import io.trireme.config.report.StatusSource;
import io.trireme.store.Members.Member;
import io.trireme.store.ratis.RatisStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The thread that follows the cluster: it polls the peers, records events, and encodes each
 * document of {@code /trireme/v1/cluster} once for all watchers. It runs at once on a change, every
 * second while somebody watches or shortly after a change, and otherwise every five seconds.
 */
public final class ClusterMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterMonitor.class);

    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(5);

    /** One change brings others, and their events have to be copied from the peers. */
    private static final Duration AFTER_CHANGE = Duration.ofSeconds(10);

    /** A change can wait this long behind a periodic document. */
    private static final Duration PEER_WAIT = Duration.ofMillis(100);

    private static final Duration STOP_CHECK_WAIT = Duration.ofSeconds(1);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    private final Parts parts;
    private final Broadcast changes = new Broadcast();
    private final ClusterObserver observer;
    private final EventDetector detector = new EventDetector();
    private final Broadcast published = new Broadcast();
    private final AtomicInteger watchers = new AtomicInteger();
    private final AtomicBoolean newWatcher = new AtomicBoolean();

    /** A platform thread, since virtual ones queue behind the requests of a busy server. */
    private final Thread thread =
            Thread.ofPlatform().daemon().name("cluster-monitor").unstarted(this::run);

    private volatile Line line = new Line(0, new byte[0]);
    private volatile boolean closed;

    // Owned by the thread.
    private List<Object> outline = List.of();
    private long changedNanos;
    private long dueNanos;

    /**
     * @param apis finds a member's API address without asking it
     */
    public record Parts(
            RatisStore store,
            OwnReport own,
            ObjectReader objects,
            Function<Member, Optional<HostPort>> apis,
            InstantSource clock,
            RandomGenerator random) {}

    @SuppressWarnings("ArrayRecordComponent") // shared by the watchers, and never compared
    private record Line(long number, byte[] bytes) {}

    public ClusterMonitor(Parts parts) {
        this.parts = parts;
        this.observer = new ClusterObserver(parts, changes::signal);
    }

    /**
     * @param failingChecks those of this server's {@code /readyz}
     */
    public void start(Supplier<SortedMap<String, String>> failingChecks) {
        parts.own().checkWith(failingChecks);
        observer.start();
        thread.start();
    }

    /** Makes level 5 depend on a check. Call it before {@link #start}. */
    public void checkNodeLossWith(NodeLossCheck check) {
        observer.checkNodeLossWith(check);
    }

    /**
     * @param hosts the names and addresses of one machine
     */
    public QuorumLoss quorumWithout(Set<String> hosts) {
        return QuorumLoss.of(observer.view(), hosts);
    }

    /** Polls the other servers, and says why an operation must not stop a server now. */
    public Optional<String> findStopObstacle(String server) throws InterruptedException {
        long start = System.nanoTime();
        observer.refresh(STOP_CHECK_WAIT);
        ClusterView view = observer.view();
        // A server that has not responded to this poll still counts as reachable for seconds.
        Duration ageMax = ClusterObserver.FRESH.plusNanos(System.nanoTime() - start);
        return view.find(server).flatMap(found -> StopAdvice.findObstacle(found, view, ageMax));
    }

    /**
     * Adds a feature to the status. One with required fields must be added before the API server
     * opens.
     */
    public void add(StatusSource source) {
        parts.own().add(source);
    }

    /** Each member's settings as of the last poll; empty if it is unreachable or reports none. */
    public SortedMap<String, Optional<SettingsReport>> settings() {
        var reports = new TreeMap<String, Optional<SettingsReport>>();
        for (ServerView server : observer.view().servers()) {
            reports.put(
                    server.name(),
                    server.currentDetails().flatMap(details -> details.setup().settings()));
        }
        return reports;
    }

    /** Like {@link #settings}, after a new poll. */
    public SortedMap<String, Optional<SettingsReport>> pollSettings() throws InterruptedException {
        observer.refresh(STOP_CHECK_WAIT);
        return settings();
    }

    ClusterObserver observer() {
        return observer;
    }

    /**
     * Streams documents until the client leaves or the server stops. A watcher has no queue: one
     * that reads slowly skips documents, until the HTTP server's stall limit disconnects it.
     */
    void watch(BodySink sink) throws IOException, InterruptedException {
        long sent = line.number();
        sink.onClose(published::signal);
        watchers.incrementAndGet();
        try {
            newWatcher.set(true);
            changes.signal();
            for (long seen = published.count();
                    sink.isOpen() && !closed;
                    seen = published.count()) {
                Line next = line;
                if (next.number() > sent) {
                    sink.write(next.bytes());
                    sink.flush();
                    sent = next.number();
                }
                var _ = published.await(seen, IDLE_PERIOD);
            }
        } finally {
            watchers.decrementAndGet();
        }
    }

    private void run() {
        dueNanos = System.nanoTime();
        try {
            while (!closed) {
                long seen = changes.count();
                try {
                    step();
                } catch (RuntimeException e) {
                    log.atWarn().setCause(e).log("cannot update the cluster status");
                    dueNanos = System.nanoTime() + IDLE_PERIOD.toNanos();
                }
                var _ = changes.await(seen, Duration.ofNanos(dueNanos - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            log.atWarn().setCause(e).log("the cluster monitor was interrupted");
        }
    }

    private void step() throws InterruptedException {
        long start = System.nanoTime();
        boolean due = newWatcher.getAndSet(false) || start - dueNanos >= 0;
        if (due) {
            observer.refresh(PEER_WAIT);
        }
        ClusterView view = observer.view();
        detector.observe(view, parts.store().leaderHistory().findEnding())
                .forEach(observer.events()::add);
        List<Object> next = view.outline();
        boolean changed = !next.equals(outline);
        outline = next;
        boolean watched = watchers.get() > 0;
        if (watched && (due || changed)) {
            line =
                    new Line(
                            line.number() + 1,
                            ClusterRoutes.line(observer.document(view, Duration.ZERO)));
            published.signal();
        }
        if (changed) {
            changedNanos = start;
        }
        if (changed || !due) {
            observer.poll();
        }
        if (due || changed) {
            boolean active = watched || start - changedNanos < AFTER_CHANGE.toNanos();
            dueNanos = start + (active ? PERIOD : IDLE_PERIOD).toNanos();
        }
    }

    static void unsubscribe(AutoCloseable subscription) {
        try {
            subscription.close();
        } catch (Exception e) {
            log.atWarn().setCause(e).log("cannot unsubscribe from the watch cache");
        }
    }

    @Override
    public void close() {
        closed = true;
        changes.signal();
        published.signal();
        observer.close();
        try {
            if (thread.isAlive()) {
                thread.join(CLOSE_LIMIT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

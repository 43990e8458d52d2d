package io.trireme.chaostests.etcd;

import io.trireme.chaostests.revisions.Change;
import io.trireme.chaostests.revisions.WatchHistory.Compacted;
import io.trireme.chaostests.revisions.WatchHistory.Told;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Follows all that a cluster stores, from its first revision on until this is closed, whatever
 * happens to its members meanwhile.
 */
public final class StoreWatch implements AutoCloseable {
    private static final String EVERYTHING = "/";

    /** Of a store to which nothing was written. */
    private static final long BEGIN = 1;

    private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(20);

    private final Members members;
    private final ResumingWatcher watcher;
    private final Thread thread;
    private volatile boolean stopped;

    /** Of the watcher's events, how many were passed on. */
    private int passedOn;

    private StoreWatch(Members members) {
        var random = new Random();
        this.members = members;
        this.watcher = new ResumingWatcher("all", EVERYTHING, BEGIN, random, new Notes());
        this.thread = Thread.ofVirtual().name("store-watch").unstarted(() -> run(random));
    }

    /** For a cluster that is young: nothing must have been compacted. */
    public static StoreWatch start(EtcdAccess access) {
        var watch = new StoreWatch(new Members(access));
        watch.thread.start();
        return watch;
    }

    private void run(Random random) {
        try {
            watcher.run(members, random, () -> stopped);
        } catch (InterruptedException _) {
            // Being closed.
        }
    }

    private long revision() throws InterruptedException {
        return members.ask(
                member ->
                        member.kv(CALL_LIMIT)
                                .range(Requests.get(EVERYTHING))
                                .getHeader()
                                .getRevision(),
                LIMIT);
    }

    /** The changes that came since the last call, in the order of their revisions. */
    public synchronized List<Change> next() {
        var events = watcher.history().events();
        var news = events.subList(passedOn, events.size());
        if (news.stream().anyMatch(Compacted.class::isInstance)) {
            throw new AssertionError("a compaction removed changes before the watch got them");
        }
        passedOn = events.size();
        return news.stream()
                .filter(Told.class::isInstance)
                .flatMap(told -> ((Told) told).changes().stream())
                .toList();
    }

    /**
     * Waits until {@link #next} can tell all that is stored by now.
     *
     * @throws AssertionError if the watch does not get there
     */
    public void catchUp() throws InterruptedException {
        long revision = revision();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (watcher.last() < revision) {
            if (System.nanoTime() > deadline || !thread.isAlive()) {
                var events = watcher.history().events();
                throw new AssertionError(
                        "the watch is at %d and not at %d; it ends with %s"
                                .formatted(watcher.last(), revision, events.getLast()));
            }
            Thread.sleep(POLL);
        }
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }
}

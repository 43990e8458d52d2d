package io.trireme.store.watch;

import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Watch;
import io.trireme.store.WatchEvent;
import io.trireme.store.core.EventReader;
import io.trireme.store.core.EventRing;
import io.trireme.store.core.PageSize;
import io.trireme.store.core.RowView;
import io.trireme.store.core.Rows;
import io.trireme.store.core.StateHead;
import io.trireme.store.core.StateTransition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The watches of one member. Changes wake only those watches that they concern; the others are
 * moved past them while they wait, so that many watches of other keys cost a writer little.
 */
public final class WatchHub implements AutoCloseable {
    private static final int PAGE_EVENTS_DEFAULT = 1_000;

    /** What one watch takes at once. */
    private static final long PAGE_BYTES_MAX = 4L << 20;

    /**
     * Shared by the watches that send what they read from the rows, and hold it as long as their
     * clients take. What comes from the ring is there anyway.
     */
    private static final long HISTORY_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    /** What a watch gets of one revision at least, however many others read. */
    private static final long REVISION_BYTES_MIN = 8L << 20;

    private final Rows rows;
    private final int eventsMax;
    private final long bytesMax;
    private final int pageEvents;
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Cursor> waiting = new HashSet<>();
    private EventRing ring;
    private Revision floor;
    private int open;
    private int readers;
    private boolean closed;

    /**
     * @param head the head of the rows
     * @param eventsMax how many events the ring holds
     * @param bytesMax how many bytes of keys and values the ring holds, about
     */
    public WatchHub(Rows rows, StateHead head, int eventsMax, long bytesMax) {
        this(rows, head, eventsMax, bytesMax, PAGE_EVENTS_DEFAULT);
    }

    /**
     * @param pageEvents about how many events one poll looks at; it answers whole revisions
     */
    public WatchHub(Rows rows, StateHead head, int eventsMax, long bytesMax, int pageEvents) {
        this.rows = rows;
        this.eventsMax = eventsMax;
        this.bytesMax = bytesMax;
        this.pageEvents = pageEvents;
        this.floor = head.floor();
        this.ring = new EventRing(eventsMax, bytesMax, head.revision());
    }

    /** Publishes what an entry of the log changed, which the rows hold already. */
    public void publish(StateTransition.Result result) {
        result.events()
                .ifPresentOrElse(
                        events -> publish(events, result.head()), () -> restart(result.head()));
    }

    /** Publishes events that the rows hold already, with the state's new head. */
    public void publish(List<WatchEvent> events, StateHead head) {
        lock.lock();
        try {
            floor = head.floor();
            Revision before = ring.last();
            if (head.revision().isAfter(before)) {
                ring.append(events, head.revision());
                waiting.forEach(cursor -> cursor.changed(events, before));
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * The rows hold changes that are not at hand, since there are too many of them or the rows were
     * replaced by newer ones: watches go on from the rows' history.
     */
    public void restart(StateHead head) {
        lock.lock();
        try {
            floor = head.floor();
            ring = new EventRing(eventsMax, bytesMax, head.revision());
            waiting.forEach(Cursor::wake);
        } finally {
            lock.unlock();
        }
    }

    /**
     * A watch from a revision on; from zero: of what comes after the present. One that begins below
     * the floor is compacted; one that falls below it later may go on as long as its events are at
     * hand.
     */
    public Watch open(KeyRange range, Revision from) {
        lock.lock();
        try {
            Revision next = from.equals(Revision.ZERO) ? ring.last().next() : from;
            open++;
            return new Cursor(range, next, next.compareTo(floor) < 0);
        } finally {
            lock.unlock();
        }
    }

    /** Watches that were opened and not closed by who opened them. */
    public int openCount() {
        lock.lock();
        try {
            return open;
        } finally {
            lock.unlock();
        }
    }

    /** Ends all watches. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            waiting.forEach(Cursor::wake);
        } finally {
            lock.unlock();
        }
    }

    private final class Cursor implements Watch {
        private final KeyRange range;
        private final Condition news = lock.newCondition();

        /** Of the polling thread; while that waits, guarded by the lock. */
        private Revision next;

        /** The progress that the last poll told, or that its opener knows. */
        private Revision told;

        private volatile Revision reportFrom = Revision.ZERO;
        private boolean compacted;
        private boolean reader;
        private boolean cursorClosed;

        Cursor(KeyRange range, Revision next, boolean compacted) {
            this.range = range;
            this.next = next;
            this.told = progress();
            this.compacted = compacted;
        }

        private Revision progress() {
            return new Revision(next.value() - 1);
        }

        /**
         * The ring has new events behind a revision, while this one waits. One that was woken for
         * earlier ones, and has not gone on yet, still has to take those. Holds the lock.
         */
        private void changed(List<WatchEvent> events, Revision before) {
            if (!next.isAfter(before) || next.isAfter(ring.last())) {
                return;
            }
            for (WatchEvent event : events) {
                if (range.contains(event.key())) {
                    wake();
                    return;
                }
            }
            next = ring.last().next();
            if (reports()) {
                wake();
            }
        }

        private void wake() {
            news.signal();
        }

        private boolean reports() {
            return progress().isAfter(told) && progress().compareTo(reportFrom) >= 0;
        }

        @Override
        public void reportProgressFrom(Revision first) {
            lock.lock();
            try {
                reportFrom = first;
                wake();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public Signal poll(Duration limit) throws InterruptedException {
            long begun = System.nanoTime();
            while (true) {
                long left = limit.toNanos() - (System.nanoTime() - begun);
                Signal signal = take(left);
                if (signal instanceof Events(var events, var progress)) {
                    if (events.isEmpty() && left > 0 && !reports()) {
                        continue;
                    }
                    told = progress;
                }
                return signal;
            }
        }

        private Signal take(long limitNanos) throws InterruptedException {
            Optional<EventRing.Page> recent = Optional.empty();
            PageSize historySize = null;
            lock.lockInterruptibly();
            try {
                leaveReaders();
                await(limitNanos);
                if (closed || cursorClosed) {
                    return new Closed();
                }
                if (compacted) {
                    return new Compacted(floor);
                }
                if (next.isAfter(ring.last())) {
                    return new Events(List.of(), progress());
                }
                if (next.compareTo(ring.first()) >= 0) {
                    recent = Optional.of(ring.from(next, new PageSize(pageEvents, PAGE_BYTES_MAX)));
                } else {
                    historySize = joinReaders();
                }
            } finally {
                lock.unlock();
            }
            return recent.isPresent()
                    ? deliver(recent.get().events(), recent.get().progress())
                    : readHistory(historySize);
        }

        /** What a page of history may take, by how many hold one. Holds the lock. */
        private PageSize joinReaders() {
            reader = true;
            readers++;
            long share = HISTORY_BYTES_MAX / readers;
            return new PageSize(
                    pageEvents,
                    Math.min(PAGE_BYTES_MAX, share),
                    Math.max(REVISION_BYTES_MIN, share));
        }

        /** Whoever asks for more, or ends, is done with what it had. Holds the lock. */
        private void leaveReaders() {
            if (reader) {
                reader = false;
                readers--;
            }
        }

        private void await(long limitNanos) throws InterruptedException {
            long left = limitNanos;
            waiting.add(this);
            try {
                while (!closed
                        && !cursorClosed
                        && !compacted
                        && next.isAfter(ring.last())
                        && !reports()
                        && left > 0) {
                    left = news.awaitNanos(left);
                }
            } finally {
                waiting.remove(this);
            }
        }

        private Signal deliver(List<WatchEvent> recent, Revision progress) {
            next = progress.next();
            var matching = new ArrayList<WatchEvent>();
            for (WatchEvent event : recent) {
                if (range.contains(event.key())) {
                    matching.add(event);
                }
            }
            return new Events(matching, progress);
        }

        private Signal readHistory(PageSize size) {
            EventReader.Page page;
            try (RowView view = rows.view()) {
                page = EventReader.read(view, range, next, size);
            }
            if (next.compareTo(page.floor()) < 0) {
                compacted = true;
                return new Compacted(page.floor());
            }
            return deliver(page.events(), page.progress());
        }

        @Override
        public void close() {
            lock.lock();
            try {
                if (!cursorClosed) {
                    open--;
                }
                leaveReaders();
                cursorClosed = true;
                wake();
            } finally {
                lock.unlock();
            }
        }
    }
}

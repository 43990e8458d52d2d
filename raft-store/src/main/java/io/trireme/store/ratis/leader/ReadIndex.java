package io.trireme.store.ratis.leader;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trireme.store.StoreException;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.transport.Deadlines;

import org.apache.ratis.protocol.RaftPeerId;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Finds how much of the log a linearizable read must see, without writing to it: the members say
 * how they stand, and {@link ReadIndexResponse#readIndex} judges. Those whose answers were enough
 * for the last read are asked first, of three members a single one; all others only if these no
 * longer do.
 *
 * <p>One question is under way at a time. Reads that begin meanwhile share the next, since answers
 * count only for reads that began before them. A call that finds none under way asks by itself; for
 * those that wait another thread does.
 */
public final class ReadIndex {
    /** Whoever has not answered for so long is asked again; late answers still count. */
    private static final long PATIENCE_MILLIS = 250;

    /** Without a signal of another leader, members are asked again so often. */
    private static final long RETRY_NANOS = MILLISECONDS.toNanos(50);

    private final Standings standings;
    private final LeaderSignal signal;
    private final long limitNanos;
    private final long leaderlessNanos;

    /** Guarded by this, like {@link #next}. */
    private boolean asking;

    /** Whose answers were enough last. */
    private volatile Set<String> enough = Set.of();

    /** Of the reads that wait for their turn; null if there are none. */
    private Question next;

    public ReadIndex(Standings standings, LeaderSignal signal, StoreTimeouts timeouts) {
        this.standings = standings;
        this.signal = signal;
        this.limitNanos = timeouts.request().toNanos();

        this.leaderlessNanos = timeouts.leaderless().toNanos();
    }

    /** What members have answered so far. */
    private static final class Question {
        private final CompletableFuture<Long> index = new CompletableFuture<>();
        private final Map<String, ReadIndexResponse> answers = new TreeMap<>();

        /** Who had answered when it was found. */
        private volatile Set<String> enough = Set.of();

        void answered(String member, ReadIndexResponse standing) {
            Optional<Long> found;
            synchronized (answers) {
                answers.put(member, standing);
                found = ReadIndexResponse.readIndex(answers);
                if (found.isPresent() && enough.isEmpty()) {
                    enough = Set.copyOf(answers.keySet());
                }
            }
            found.ifPresent(index::complete);
        }
    }

    /**
     * The index of an entry at or behind all that was acknowledged or read before this call.
     *
     * @throws StoreException.Unavailable if no leader with a majority is found in time
     */
    public long find() throws InterruptedException {
        Question mine;
        boolean first;
        synchronized (this) {
            first = !asking;
            asking = true;
            if (first) {
                mine = new Question();
            } else {
                next = next == null ? new Question() : next;
                mine = next;
            }
        }
        if (first) {
            ask(mine);
            takeNext().ifPresent(this::askApart);
        }
        return await(mine);
    }

    /** Without a limit, since whoever asks a question completes it, and each has a limit. */
    private static long await(Question question) throws InterruptedException {
        try {
            return question.index.get();
        } catch (ExecutionException e) {
            throw new StoreException.Unavailable(
                    requireNonNullElse(e.getCause().getMessage(), e.getCause().toString()),
                    e.getCause());
        }
    }

    private synchronized Optional<Question> takeNext() {
        Optional<Question> taken = Optional.ofNullable(next);
        next = null;
        asking = taken.isPresent();
        return taken;
    }

    private void askApart(Question first) {
        ByThreadKind.newThread()
                .name("store-read-index")
                .start(() -> {
                    Optional<Question> question = Optional.of(first);
                    while (question.isPresent()) {
                        ask(question.get());
                        question = takeNext();
                    }
                });
    }

    /** Asks until the question is answered or its time is over. */
    private void ask(Question question) {
        try {
            long end = System.nanoTime() + limitNanos;
            long leaderless = System.nanoTime() + leaderlessNanos;
            boolean first = true;
            while (!question.index.isDone()) {
                long seen = signal.changes();
                Optional<String> leader = standings.leader().map(RaftPeerId::toString);
                long now = System.nanoTime();
                if (leader.isPresent()) {
                    leaderless = now + leaderlessNanos;
                    askOnce(question, asked(leader.get(), first));
                }
                if (now - end > 0 || now - leaderless > 0) {
                    throw new StoreException.Unavailable("no leader responded in time");
                }
                if (!question.index.isDone() && !first) {
                    signal.await(seen, RETRY_NANOS);
                }
                first = false;
            }
        } catch (IOException e) {
            question.index.completeExceptionally(
                    new StoreException.Unavailable("this member is stopping", e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            question.index.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            // Who shares the question would else wait for ever.
            question.index.completeExceptionally(e);
        }
    }

    /** The members to ask, without this one. */
    private Set<String> asked(String leader, boolean first) throws IOException {
        Set<String> asked = new TreeSet<>(enough);
        if (!first || !asked.contains(leader)) {
            asked.add(leader);
            standings.own().voters().forEach(asked::addAll);
        }
        asked.remove(standings.self());
        return asked;
    }

    private void askOnce(Question question, Set<String> members)
            throws IOException, InterruptedException {
        question.answered(standings.self(), standings.own());
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        for (String member : members) {
            answers.add(
                    standings.ask(member).thenAccept(answer -> question.answered(member, answer)));
        }
        try {
            var enough =
                    CompletableFuture.anyOf(
                            question.index,
                            CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)));
            Deadlines.limit(enough, MILLISECONDS.toNanos(PATIENCE_MILLIS)).get();
        } catch (ExecutionException _) {
            // Whether it was enough is seen by the question.
        }
        if (question.index.isDone()) {
            enough = question.enough;
        }
    }
}

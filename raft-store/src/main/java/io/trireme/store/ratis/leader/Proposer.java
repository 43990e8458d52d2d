package io.trireme.store.ratis.leader;

import com.codahale.metrics.Histogram;

import io.trireme.common.overload.LoadShedder;
import io.trireme.common.overload.LoadShedder.Ticket;
import io.trireme.store.StoreException;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.transport.Deadlines;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

/**
 * Gathers this member's writes into entries. While as many entries as allowed are in flight, calls
 * wait; when one is answered, all that wait, up to an entry's bounds, go together as the next.
 *
 * <p>A call that goes alone delivers its entry itself, which spares two changes of threads; what
 * waited is delivered by another thread, each entry until it is answered or out of time.
 */
public final class Proposer implements AutoCloseable {
    /** How long after a call's time its entry may take to say what became of it. */
    private static final long VERDICT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final StoreLimits limits;
    private final StoreTimeouts timeouts;
    private final IntSupplier depth;
    private final EntryDelivery delivery;
    private final StoreMetrics metrics;
    private final Histogram entrySizes;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Call> waiting = new ArrayDeque<>();
    private final CommitDelay delay = new CommitDelay(lock, waiting::size);
    private final TreeSet<Long> inFlight = new TreeSet<>();
    private long waitingBytes;
    private UUID client = UUID.randomUUID();
    private long sequence;
    private boolean closed;

    /**
     * @param depth how many entries may be in flight
     */
    public Proposer(
            StoreLimits limits,
            StoreTimeouts timeouts,
            IntSupplier depth,
            EntryDelivery delivery,
            StoreMetrics metrics) {
        this.limits = limits;
        this.timeouts = timeouts;
        this.depth = depth;
        this.delivery = delivery;
        this.metrics = metrics;
        this.entrySizes = metrics.registry().histogram("store.entry.commands");
    }

    /** A call that waits for its answer. */
    private record Call(
            List<Command> commands,
            long sizeBytes,
            long deadlineNanos,
            Optional<Ticket> ticket,
            CompletableFuture<List<CommandOutcome>> answer) {}

    private record Batch(Entry entry, List<Call> calls) {}

    public CommandOutcome propose(Command command) {
        return proposeAll(List.of(command)).getFirst();
    }

    /** Proposes a few commands in one entry, so that nothing is applied between them. */
    public List<CommandOutcome> proposeAll(List<Command> commands) {
        long size = 0;
        for (Command command : commands) {
            size += EntryCodec.sizeBytes(command);
        }
        if (size > limits.entryBytesMax()) {
            throw new StoreException.TooLarge(
                    "the request takes %d bytes in the log; the limit is %d"
                            .formatted(size, limits.entryBytesMax()));
        }
        metrics.proposalBegan();
        try {
            long start = System.nanoTime();
            List<CommandOutcome> outcomes = await(submit(commands, size));
            metrics.proposalApplied(System.nanoTime() - start);
            return outcomes;
        } catch (StoreException.Unavailable | StoreException.OutcomeUnknown e) {
            metrics.proposalFailed();
            throw e;
        } finally {
            metrics.proposalEnded();
        }
    }

    public int waitingCount() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    private Call submit(List<Command> commands, long size) {
        var call =
                new Call(
                        commands,
                        size,
                        System.nanoTime() + timeouts.request().toNanos(),
                        LoadShedder.findCurrent(),
                        new CompletableFuture<>());
        Optional<Batch> next;
        lock.lock();
        try {
            if (closed) {
                throw new StoreException.Unavailable("this member is stopping");
            }
            if (waiting.size() >= limits.waitingMax()
                    || waitingBytes + size > limits.waitingBytesMax()) {
                throw new StoreException.Overloaded(
                        "%d requests of %d bytes are already queued"
                                .formatted(waiting.size(), waitingBytes));
            }
            waiting.add(call);
            waitingBytes += size;
            delay.joined();
            next = take();
        } finally {
            lock.unlock();
        }
        if (next.isPresent() && next.get().calls().equals(List.of(call))) {
            deliver(next.get()).ifPresent(this::deliverApart);
        } else {
            next.ifPresent(this::deliverApart);
        }
        return call;
    }

    /** The next entry, if one may go now. Holds the lock. */
    private Optional<Batch> take() {
        if (waiting.isEmpty()
                || inFlight.size() >= depth.getAsInt()
                // A stuck entry must stay within reach of the state's memory of replies.
                || (!inFlight.isEmpty()
                        && sequence - inFlight.first() >= Entry.SEQUENCE_WINDOW - 1)) {
            return Optional.empty();
        }
        List<Call> calls = new ArrayList<>();
        List<Command> commands = new ArrayList<>();
        long size = 0;
        while (!waiting.isEmpty()
                && commands.size() < limits.entryTransactionsMax()
                && (calls.isEmpty()
                        || size + waiting.peek().sizeBytes() <= limits.entryBytesMax())) {
            Call call = waiting.remove();
            waitingBytes -= call.sizeBytes();
            // This is the last chance: an entry with a sequence number must be resent unchanged.
            if (call.ticket().isPresent() && call.ticket().get().shedIfAbandoned()) {
                call.answer()
                        .completeExceptionally(
                                new StoreException.Overloaded("the client has given up"));
                continue;
            }
            call.ticket().ifPresent(Ticket::proposed);
            calls.add(call);
            size += call.sizeBytes();
            commands.addAll(call.commands());
        }
        if (calls.isEmpty()) {
            return Optional.empty();
        }
        inFlight.add(++sequence);
        entrySizes.update(commands.size());
        return Optional.of(new Batch(new Entry(client, sequence, commands), calls));
    }

    private void deliverApart(Batch first) {
        ByThreadKind.newThread()
                .name("store-proposal-" + first.entry().sequence())
                .start(() -> {
                    Optional<Batch> next = Optional.of(first);
                    while (next.isPresent()) {
                        next = deliver(next.get());
                    }
                });
    }

    /** Delivers a batch, answers its calls, and says what goes next. */
    private Optional<Batch> deliver(Batch batch) {
        boolean sessionOver = false;
        long begun = System.nanoTime();
        try {
            // The youngest's: a call that waited for long must not take the others with it.
            long deadline = batch.calls().getLast().deadlineNanos();
            answer(batch, delivery.deliver(batch.entry(), deadline));
        } catch (StoreException e) {
            sessionOver = e.getCause() instanceof EntryDelivery.SessionExpiredException;
            fail(batch, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(batch, new StoreException.OutcomeUnknown("delivery was interrupted", e));
        } catch (RuntimeException | Error e) {
            fail(batch, new StoreException.OutcomeUnknown("delivery failed: " + e, e));
        }
        return finish(batch, begun, sessionOver);
    }

    private Optional<Batch> finish(Batch batch, long begunNanos, boolean sessionOver) {
        lock.lock();
        try {
            if (depth.getAsInt() == 1 && inFlight.size() == 1) {
                int calls = batch.calls().size();
                delay.await(calls, calls, System.nanoTime() - begunNanos);
            }
            // An entry of an earlier session no longer counts as in flight.
            if (client.equals(batch.entry().client())) {
                inFlight.remove(batch.entry().sequence());
                if (sessionOver) {
                    client = UUID.randomUUID();
                    sequence = 0;
                    inFlight.clear();
                }
            }
            return take();
        } finally {
            lock.unlock();
        }
    }

    private static void answer(Batch batch, List<CommandOutcome> outcomes) {
        int next = 0;
        for (Call call : batch.calls()) {
            int first = next;
            next += call.commands().size();
            call.answer().complete(outcomes.subList(first, next));
        }
    }

    private static void fail(Batch batch, StoreException failure) {
        batch.calls().forEach(call -> call.answer().completeExceptionally(failure));
    }

    private List<CommandOutcome> await(Call call) {
        try {
            long left = call.deadlineNanos() - System.nanoTime() + VERDICT_NANOS;
            return Deadlines.limit(call.answer(), left).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.OutcomeUnknown(
                    "interrupted while waiting for the response", e);
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case TimeoutException late -> givenUp(call, late);
                case StoreException.Unavailable u ->
                        new StoreException.Unavailable(u.getMessage(), u);
                case StoreException.Overloaded o -> o;
                case StoreException.TooLarge t -> t;
                case Throwable other ->
                        new StoreException.OutcomeUnknown(other.getMessage(), other);
            };
        }
    }

    /**
     * A call whose time is over, though that of its entry is not, or the entry's turn never came.
     */
    private StoreException givenUp(Call call, TimeoutException cause) {
        lock.lock();
        try {
            if (waiting.remove(call)) {
                waitingBytes -= call.sizeBytes();
                return new StoreException.Unavailable("no leader responded in time");
            }
        } finally {
            lock.unlock();
        }
        return new StoreException.OutcomeUnknown("no response from the leader in time", cause);
    }

    /** Refuses further calls; those that wait or are in flight are still answered. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
        } finally {
            lock.unlock();
        }
    }
}

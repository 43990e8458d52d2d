package io.trireme.chaostests.etcd;

import io.etcd.jetcd.api.RangeResponse;
import io.trireme.chaos.history.Outages.Answer;
import io.trireme.chaos.history.Outcome;
import io.trireme.chaostests.revisions.StoreCall.Failure;
import io.trireme.chaostests.revisions.StoreCall.Response;
import io.trireme.chaostests.revisions.StoreHistory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Clients that send {@link Traffic} to all members, and watchers of its keys, from {@link #start}
 * to {@link #judge}. A client whose member does not answer goes to the next.
 */
public final class EtcdWorkload implements AutoCloseable {

    private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    /**
     * Between two calls of a client, so that a minute's history stays within what can be judged.
     */
    private static final int PAUSE_MAX_MILLIS = 40;

    private final EtcdAccess access;
    private final Members members;
    private final String prefix;
    private final Notes notes = new Notes();
    private final List<ResumingWatcher> watchers = new ArrayList<>();
    private final List<Thread> clients = new ArrayList<>();
    private final List<Thread> watching = new ArrayList<>();
    private final ConcurrentLinkedQueue<Throwable> defects = new ConcurrentLinkedQueue<>();
    private volatile boolean stopClients;
    private volatile boolean stopWatchers;

    private EtcdWorkload(EtcdAccess access, String prefix) {
        this.access = access;
        this.members = new Members(access);
        this.prefix = prefix;
    }

    /**
     * How many of what.
     *
     * @param seed of all choices; the store's timing is not in it
     */
    public record Shape(int clients, int watchers, long seed) {}

    /**
     * Starts clients and watchers; some member must answer.
     *
     * @param name of the keys' prefix, which nobody else may use
     */
    public static EtcdWorkload start(EtcdAccess access, String name, Shape shape)
            throws InterruptedException {
        var workload = new EtcdWorkload(access, "/chaos/" + name + "/");
        long revision = workload.mark("start", Duration.ofSeconds(60));

        var random = new Random(shape.seed());
        for (int i = 0; i < shape.watchers(); i++) {
            var watcher =
                    new ResumingWatcher(
                            "watcher-" + i,
                            workload.prefix,
                            revision,
                            new Random(random.nextLong()),
                            workload.notes);
            workload.watchers.add(watcher);
            workload.startWatcher(watcher, new Random(random.nextLong()));
        }
        var traffic =
                new Traffic(
                        workload.prefix,
                        revision,
                        workload::watchedRevision,
                        new Random(random.nextLong()));
        for (int i = 0; i < shape.clients(); i++) {
            workload.startClient(i, traffic, new Random(random.nextLong()));
        }
        return workload;
    }

    private long watchedRevision() {
        return watchers.stream().mapToLong(ResumingWatcher::last).max().orElseThrow();
    }

    private void startClient(int number, Traffic traffic, RandomGenerator random) {
        clients.add(
                Thread.ofVirtual()
                        .name("etcd-client-" + number)
                        .start(() -> guarded(() -> runClient(number, traffic, random))));
    }

    private void startWatcher(ResumingWatcher watcher, RandomGenerator random) {
        watching.add(
                Thread.ofVirtual()
                        .name("etcd-" + watcher.history().watcher())
                        .start(() ->
                                guarded(() -> watcher.run(members, random, () -> stopWatchers))));
    }

    private interface Body {
        void run() throws InterruptedException;
    }

    private void guarded(Body body) {
        try {
            body.run();
        } catch (InterruptedException _) {
            // The end of the workload.
        } catch (RuntimeException | Error e) {
            defects.add(e);
        }
    }

    private void runClient(int number, Traffic traffic, RandomGenerator random)
            throws InterruptedException {
        var client = new RecordingClient("client-" + number, notes);
        for (int server = number; !stopClients; server++) {
            try (var connection = members.connect(server)) {
                boolean answered = connection.awaitReady(Members.CONNECT_LIMIT);
                if (!answered) {
                    notes.failure("no connection to " + connection.server());
                }
                while (answered && !stopClients) {
                    var call = client.call(connection, traffic.next());
                    traffic.observe(call);
                    answered =
                            !call.failedWith(Failure.UNKNOWN) && !call.failedWith(Failure.REFUSED);
                    Thread.sleep(Duration.ofMillis(random.nextInt(PAUSE_MAX_MILLIS)));
                }
            }
            Thread.sleep(Duration.ofMillis(random.nextInt(Members.PAUSE_AFTER_FAILURE_MILLIS)));
        }
    }

    /**
     * Puts a key that no client uses or watches.
     *
     * @return its revision
     */
    private long mark(String name, Duration limit) throws InterruptedException {
        var put = Requests.put("/chaos-marks/" + name, prefix);
        return members.ask(
                member -> member.kv(CALL_LIMIT).put(put).getHeader().getRevision(), limit);
    }

    /** Reads all keys until none has a lease. The reads are part of the history. */
    private List<String> awaitExpiry() throws InterruptedException {
        var client = new RecordingClient("last-reader", notes);
        long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
        while (true) {
            var call =
                    members.ask(member -> client.call(member, Requests.list(prefix)), STOP_LIMIT);
            if (call.result() instanceof Response(RangeResponse all)
                    && all.getKvsList().stream().allMatch(entry -> entry.getLease() == 0)) {
                return List.of();
            }
            if (System.nanoTime() > deadline) {
                return List.of("leases have not expired after %s: %s".formatted(STOP_LIMIT, call));
            }
            Thread.sleep(Duration.ofMillis(300));
        }
    }

    /**
     * How many writes were answered that began after a moment.
     *
     * @throws AssertionError if a client met what no fault explains, and has ended
     */
    public long writesSince(long nanos) {
        requireNoDefect();
        return notes.writesSince(nanos);
    }

    /** How many writes ended so until now. */
    public long writes(Outcome outcome) {
        return notes.writes(outcome);
    }

    /** Answered writes, each client's in its order. */
    public List<List<Answer>> writes() {
        return notes.writes();
    }

    public List<List<Answer>> reads() {
        return notes.reads();
    }

    /**
     * Ends the clients, lets the watchers catch up, and judges. All members must run and be
     * reachable.
     */
    public EtcdVerdict judge() throws InterruptedException {
        stopClients = true;
        join(clients);
        var finalState = new ArrayList<>(awaitExpiry());
        long end = mark("end", STOP_LIMIT);
        long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
        while (watchers.stream().anyMatch(watcher -> watcher.last() < end)
                && System.nanoTime() < deadline) {
            Thread.sleep(Duration.ofMillis(20));
        }
        stopWatchers = true;
        join(watching);
        requireNoDefect();
        finalState.addAll(Replicas.compare(access, end, STOP_LIMIT));
        var watches = watchers.stream().map(ResumingWatcher::history).toList();
        return EtcdVerdict.of(notes, new StoreHistory(notes.calls(), watches, end), finalState);
    }

    private void requireNoDefect() {
        if (!defects.isEmpty()) {
            var failure = new AssertionError("a client met what no fault explains");
            defects.forEach(failure::addSuppressed);
            throw failure;
        }
    }

    private static void join(List<Thread> threads) throws InterruptedException {
        for (Thread thread : threads) {
            if (!thread.join(STOP_LIMIT)) {
                throw new AssertionError(thread.getName() + " does not end");
            }
        }
    }

    @Override
    public void close() {
        stopClients = true;
        stopWatchers = true;
        Stream.concat(clients.stream(), watching.stream()).forEach(Thread::interrupt);
    }
}

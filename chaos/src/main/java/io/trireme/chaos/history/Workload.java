package io.trireme.chaos.history;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.trireme.chaos.history.Outages.Answer;
import io.trireme.chaos.history.RegisterHistory.Read;
import io.trireme.chaos.history.RegisterHistory.Write;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import javax.net.ssl.SSLContext;

/**
 * Clients at work until they are judged: one writer per counter, readers and a watch, all through
 * the balancer, and a reader and a watch per server past it. Each client is one virtual thread with
 * a connection of its own. What is not an outage (a 4xx, a bug) ends its client and comes out of
 * {@link #judge}.
 */
public final class Workload implements AutoCloseable {
    private static final int COUNTERS = 3;
    private static final int BALANCED_READERS = 2;
    private static final Duration PACE = Duration.ofMillis(100);
    private static final Duration SLOW_PACE = Duration.ofMillis(600);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(40);

    /** Above {@link #STOP_LIMIT}, so that a server whose watch stalls fails the check. */
    private static final Duration WATCH_IDLE_LIMIT = Duration.ofSeconds(90);

    /** A server that has lost the virtual IP cannot close its connections, so they go silent. */
    private static final Duration BALANCED_WATCH_IDLE_LIMIT = Duration.ofSeconds(5);

    private final String namespace;
    private final String name;
    private final Consumer<Request> listener;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean slow;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("client-", 0).factory());
    private final List<Future<Void>> clients = new ArrayList<>();
    private final List<CounterClient> connections = new CopyOnWriteArrayList<>();
    private final Map<String, List<Write>> writes = new TreeMap<>();
    private final Map<String, List<Read>> reads = new TreeMap<>();

    /** The connections past the balancer, by server. */
    private final SortedMap<String, CounterClient> servers = new TreeMap<>();

    private final SortedMap<String, CounterWatch> watches = new TreeMap<>();
    private final List<Future<Void>> watchClients = new ArrayList<>();

    /** The writers' connections, by counter. */
    private final SortedMap<String, CounterClient> writers = new TreeMap<>();

    /**
     * One finished request.
     *
     * @param client the name of its writer or reader
     * @param balanced whether it went through the balancer
     * @param outcome {@code REFUSED} for a read that failed
     */
    public record Request(
            String client,
            boolean balanced,
            boolean write,
            long startNanos,
            long endNanos,
            Outcome outcome) {}

    private Workload(String namespace, String name, Consumer<Request> listener) {
        this.namespace = namespace;
        this.name = name;
        this.listener = listener;
    }

    /**
     * Creates the counters and starts the clients.
     *
     * @param namespace must exist
     * @param name begins the counters' names, so that a namespace may have several workloads
     */
    public static Workload start(Endpoints cluster, String namespace, String name)
            throws InterruptedException {
        return new Workload(namespace, name, _ -> {}).start(cluster, false);
    }

    /**
     * As {@link #start}, and each server also gets a writer with a counter of its own.
     *
     * @param listener called by each client's thread
     */
    public static Workload startOnEveryServer(
            Endpoints cluster, String namespace, String name, Consumer<Request> listener)
            throws InterruptedException {
        return new Workload(namespace, name, listener).start(cluster, true);
    }

    private Workload start(Endpoints cluster, boolean directWriters) throws InterruptedException {
        try {
            startClients(cluster, directWriters);
            return this;
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void startClients(Endpoints cluster, boolean directWriters)
            throws InterruptedException {
        SSLContext tls = cluster.tls();
        var writing = new ArrayList<Client>();
        for (int i = 0; i < COUNTERS; i++) {
            writing.add(addCounter(connect(cluster.balancer(), tls), true));
        }
        cluster.servers().forEach((server, address) -> servers.put(server, connect(address, tls)));
        if (directWriters) {
            for (CounterClient client : servers.values()) {
                writing.add(addCounter(client, false));
            }
        }
        startWatch("balancer", connect(cluster.balancer(), tls, BALANCED_WATCH_IDLE_LIMIT));
        for (var server : cluster.servers().entrySet()) {
            startWatch(server.getKey(), connect(server.getValue(), tls));
        }
        writing.forEach(writer -> clients.add(run(writer)));
        for (int i = 1; i <= BALANCED_READERS; i++) {
            startReader("reader-" + i, connect(cluster.balancer(), tls), true);
        }
        servers.forEach((server, client) -> startReader(server, client, false));
    }

    /** Creates a counter and returns its writer. */
    private Client addCounter(CounterClient client, boolean balanced) throws InterruptedException {
        String counter = name + "-counter-" + (writers.size() + 1);
        String version = CounterClient.version(client.create(counter));
        long now = System.nanoTime();
        reads.put(counter, new CopyOnWriteArrayList<>());
        writes.put(
                counter,
                new CopyOnWriteArrayList<>(List.of(new Write(0, now, now, Outcome.ACKNOWLEDGED))));
        writers.put(counter, client);
        return () -> write(client, counter, version, balanced);
    }

    /** The value of a ConfigMap that is a counter. */
    public static Optional<Long> findValue(ConfigMap map) {
        return Optional.of(map).filter(CounterClient::isCounter).map(CounterClient::number);
    }

    private List<String> counters() {
        return List.copyOf(writers.keySet());
    }

    /** The connection of a writer that goes through the balancer. */
    public ApiClient balancedWriter(RandomGenerator random) {
        return writers.get(name + "-counter-" + (1 + random.nextInt(COUNTERS))).api();
    }

    private CounterClient connect(URI server, SSLContext tls) {
        return connect(server, tls, WATCH_IDLE_LIMIT);
    }

    private CounterClient connect(URI server, SSLContext tls, Duration watchIdleLimit) {
        var client = new CounterClient(server, tls, namespace, watchIdleLimit);
        connections.add(client);
        return client;
    }

    private void startReader(String name, CounterClient client, boolean balanced) {
        clients.add(run(() -> read(name, client, balanced)));
    }

    /** Reads the counters in turn, three at a time. */
    private void read(String name, CounterClient client, boolean balanced)
            throws InterruptedException {
        List<String> counters = counters();
        for (int turn = 0; turn % COUNTERS != 0 || goesOn(); turn++) {
            String counter = counters.get(turn % counters.size());
            long start = System.nanoTime();
            Optional<Read> read = client.read(name, counter);
            read.ifPresent(reads.get(counter)::add);
            var outcome = read.isPresent() ? Outcome.ACKNOWLEDGED : Outcome.REFUSED;
            listener.accept(new Request(name, balanced, false, start, System.nanoTime(), outcome));
        }
    }

    private void startWatch(String name, CounterClient client) throws InterruptedException {
        var watch = CounterWatch.list(client, namespace);
        watches.put(name, watch);
        watchClients.add(run(watch::run));
    }

    /** What a client does; a checked exception or none. */
    private interface Client {
        void run() throws InterruptedException;
    }

    private Future<Void> run(Client client) {
        return threads.submit(() -> {
            client.run();
            return null;
        });
    }

    /** Makes the clients pause longer, or as usual again. */
    public void setSlow(boolean slow) {
        this.slow = slow;
    }

    /** A client's present pause between requests. */
    public Duration pace() {
        return slow ? SLOW_PACE : PACE;
    }

    private boolean goesOn() throws InterruptedException {
        return !stopped.await(pace().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void write(CounterClient client, String counter, String firstVersion, boolean balanced)
            throws InterruptedException {
        String version = firstVersion;
        for (long value = 1; goesOn(); value++) {
            if (version.isEmpty()) {
                version = findVersion(client, counter).orElse("");
            }
            if (!version.isEmpty()) {
                var written = client.write(counter, version, value);
                Write write = written.write();
                writes.get(counter).add(write);
                listener.accept(
                        new Request(
                                counter,
                                balanced,
                                true,
                                write.startNanos(),
                                write.endNanos(),
                                write.outcome()));
                version = written.version();
            }
        }
    }

    /** After a write whose outcome is open the writer looks what it must replace now. */
    private static Optional<String> findVersion(CounterClient client, String counter)
            throws InterruptedException {
        try {
            return Optional.of(CounterClient.version(client.require(counter)));
        } catch (ApiUnreachableException _) {
            return Optional.empty();
        } catch (ApiClientException e) {
            if (!CounterClient.isOutage(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Answered writes of all counters.
     *
     * @throws AssertionError if a client met something that is no outage
     */
    public List<Answer> answeredWrites() {
        requireAllAtWork();
        return writes.values().stream().flatMap(all -> answers(all).stream()).toList();
    }

    private static List<Answer> answers(List<Write> all) {
        return all.stream()
                .filter(write -> write.outcome() == Outcome.ACKNOWLEDGED)
                .map(write -> new Answer(write.startNanos(), write.endNanos()))
                .toList();
    }

    /**
     * Answered reads of those clients that go through the balancer.
     *
     * @throws AssertionError if a client met something that is no outage
     */
    public List<Answer> answeredReads() {
        requireAllAtWork();
        return reads.values().stream()
                .flatMap(List::stream)
                .filter(read -> read.client().startsWith("reader-"))
                .map(read -> new Answer(read.startNanos(), read.endNanos()))
                .toList();
    }

    /**
     * @throws AssertionError if a client met something that is no outage
     */
    public void requireAllAtWork() {
        clients.stream()
                .filter(client -> client.state() == Future.State.FAILED)
                .findFirst()
                .ifPresent(client -> fail(client.exceptionNow()));
    }

    private static void fail(Throwable cause) {
        throw new AssertionError("a client got an error that no outage explains", cause);
    }

    /** Of the counter with the fewest: acknowledged writes that began after a moment. */
    public long acknowledgedSince(long nanos) {
        return writes.values().stream()
                .mapToLong(all ->
                        answers(all).stream()
                                .filter(answer -> answer.startNanos() >= nanos)
                                .count())
                .min()
                .orElseThrow();
    }

    /** The longest wait of one writer between two acknowledged writes, after a fault. */
    public Duration longestWriteGap(long faultNanos) {
        return writes.values().stream()
                .map(all -> Outages.longestGap(answers(all), faultNanos))
                .max(Duration::compareTo)
                .orElseThrow();
    }

    /** Returns what the clients saw of each counter. */
    private List<RegisterHistory> stop() throws InterruptedException {
        stopped.countDown();
        long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
        for (var client : clients) {
            await(client, deadline);
        }
        for (var watch : watches.values()) {
            watch.probeConnection(counters().getFirst());
            for (String counter : counters()) {
                watch.awaitTold(counter, history(counter).lastAcknowledged(), deadline);
            }
            watch.stop();
        }
        for (var client : watchClients) {
            await(client, System.nanoTime() + STOP_LIMIT.toNanos());
        }
        return counters().stream().map(this::history).toList();
    }

    /**
     * Stops all clients, the watches last, asks each server for what it holds now, and judges. All
     * servers must serve.
     *
     * @throws AssertionError if a client met something that is no outage, or does not end
     */
    public WorkloadVerdict judge() throws InterruptedException {
        var histories = stop();
        var held = new TreeMap<String, Map<String, Long>>();
        for (var server : servers.entrySet()) {
            var values = new TreeMap<String, Long>();
            for (String counter : counters()) {
                server.getValue()
                        .find(counter)
                        .ifPresent(map -> values.put(counter, CounterClient.number(map)));
            }
            held.put(server.getKey(), values);
        }
        return new WorkloadVerdict(histories, held);
    }

    private RegisterHistory history(String counter) {
        var told = new TreeMap<String, List<Long>>();
        watches.forEach((name, watch) -> told.put(name, watch.told(counter)));
        return new RegisterHistory(counter, writes.get(counter), reads.get(counter), told);
    }

    private static void await(Future<Void> client, long deadlineNanos) throws InterruptedException {
        try {
            client.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            fail(e.getCause());
        } catch (TimeoutException e) {
            throw new AssertionError("a client did not stop in time", e);
        }
    }

    @Override
    public void close() {
        stopped.countDown();
        watches.values().forEach(CounterWatch::stop);
        connections.forEach(CounterClient::close);
        threads.shutdownNow();
    }
}

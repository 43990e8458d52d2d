package io.trireme.client.informer;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ApiClient;
import io.trireme.client.ResourceType;
import io.trireme.client.retry.RestartingThread;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One informer per kind and options, shared by all who ask. Each has two virtual threads, one that
 * follows the server and one that delivers; both end with {@link #close}.
 */
public final class SharedInformers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedInformers.class);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

    private record Key(ResourceType<?> type, InformerOptions options) {}

    private record Running<T extends HasMetadata>(
            String name, Reflector<T> reflector, DeltaQueue<T> queue, CachedInformer<T> informer) {}

    private record Threads(RestartingThread following, RestartingThread delivering) {}

    private final ApiClient client;
    private final RandomGenerator random;
    private final MetricRegistry metrics;
    private final FirstReads firstReads;
    private final Map<Key, Running<?>> informers = new LinkedHashMap<>();
    private final Map<ResourceType<?>, Consumer<?>> drops = new HashMap<>();
    private final Map<Key, Threads> threads = new LinkedHashMap<>();
    private boolean started;
    private boolean closed;

    public SharedInformers(ApiClient client, RandomGenerator random, MetricRegistry metrics) {
        this(client, random, metrics, new FirstReads());
    }

    /**
     * @param firstReads taken in turns with other informers of the process
     */
    public SharedInformers(
            ApiClient client,
            RandomGenerator random,
            MetricRegistry metrics,
            FirstReads firstReads) {
        this.client = requireNonNull(client, "client");
        this.random = requireNonNull(random, "random");
        this.metrics = requireNonNull(metrics, "metrics");
        this.firstReads = requireNonNull(firstReads, "firstReads");
    }

    /**
     * Takes something out of each object of a kind before it is kept, to save memory; only what
     * none of those who share these informers reads or writes back. Call it before the first
     * informer of the kind is asked for.
     *
     * @param what changes the object
     */
    public synchronized <T extends HasMetadata> void drop(Class<T> type, Consumer<T> what) {
        drop(ResourceType.of(type), what);
    }

    /** As above, for a resource that may be known at run time only. */
    public synchronized <T extends HasMetadata> void drop(ResourceType<T> type, Consumer<T> what) {
        drops.put(type, requireNonNull(what, "what"));
    }

    public <T extends HasMetadata> Informer<T> informer(Class<T> type) {
        return informer(type, InformerOptions.ALL);
    }

    /** The informer for a kind; asked for after the start it starts at once. */
    public <T extends HasMetadata> Informer<T> informer(Class<T> type, InformerOptions options) {
        return informer(ResourceType.of(type), options);
    }

    /** The informer for a resource that may be known at run time only. */
    public <T extends HasMetadata> Informer<T> informer(
            ResourceType<T> type, InformerOptions options) {
        return cached(type, options);
    }

    synchronized <T extends HasMetadata> CachedInformer<T> cached(
            ResourceType<T> type, InformerOptions options) {
        var key = new Key(type, options);
        var running = informers.get(key);
        if (running == null) {
            running = make(type, options);
            informers.put(key, running);
            if (started && !closed) {
                threads.put(key, start(running));
            }
        }
        @SuppressWarnings("unchecked") // The key's type is the informer's.
        var informer = (CachedInformer<T>) running.informer();
        return informer;
    }

    /** The informer of all objects of a resource, if someone has asked for it. */
    public synchronized Optional<Informer<? extends HasMetadata>> find(
            String group, String version, String resource) {
        return informers.entrySet().stream()
                .filter(entry -> entry.getKey().options().equals(InformerOptions.ALL))
                .filter(entry -> entry.getKey().type().isAt(group, version, resource))
                .<Informer<? extends HasMetadata>>map(entry -> entry.getValue().informer())
                .findFirst();
    }

    private <T extends HasMetadata> Running<T> make(ResourceType<T> type, InformerOptions options) {
        var resource = client.resource(type);
        @SuppressWarnings("unchecked") // The key's type is the consumer's.
        var drop = (Consumer<T>) drops.getOrDefault(type, _ -> {});
        var intake = new ObjectTransform<>(drop);
        var queue = new DeltaQueue<T>();
        String name = resource.type().toString();
        return new Running<>(
                name,
                new Reflector<>(
                        resource,
                        options,
                        intake,
                        queue,
                        firstReads,
                        new ReflectorBackoff(name, random, metrics),
                        metrics),
                queue,
                new CachedInformer<>(name, queue));
    }

    /** Starts all informers; calling it again does nothing. */
    public synchronized void start() {
        if (started || closed) {
            return;
        }
        started = true;
        informers.forEach((key, running) -> threads.put(key, start(running)));
    }

    private static Threads start(Running<?> running) {
        return new Threads(
                RestartingThread.start("reflector-" + running.name(), running.reflector()::run),
                RestartingThread.start("informer-" + running.name(), running.informer()::deliver));
    }

    /**
     * Waits until every informer asked for so far has its first full state.
     *
     * @return false when the time is over first
     */
    public boolean awaitSynced(Duration limit) throws InterruptedException {
        return CachedInformer.awaitSynced(all(), limit);
    }

    private synchronized List<CachedInformer<?>> all() {
        var all = new ArrayList<CachedInformer<?>>();
        informers.values().forEach(running -> all.add(running.informer()));
        return all;
    }

    /** Has all handlers hear of every object again, as added; returns at once. */
    public synchronized void replay() {
        informers.values().forEach(running -> running.queue().replay());
    }

    /** The same of the objects of one namespace. */
    public synchronized void replay(String namespace) {
        informers.values().forEach(running -> running.queue().replay(namespace));
    }

    /** Resources whose first full state is still missing, for a readiness report. */
    public List<String> unsynced() {
        return CachedInformer.unsynced(all());
    }

    /** Stops all threads and waits for them; the caches can still be read. May be called twice. */
    @Override
    public void close() {
        List<Running<?>> all;
        List<Threads> running;
        synchronized (this) {
            closed = true;
            all = List.copyOf(informers.values());
            running = List.copyOf(threads.values());
        }
        for (var one : all) {
            one.reflector().close();
            one.queue().close();
        }
        long deadline = System.nanoTime() + CLOSE_LIMIT.toNanos();
        for (var one : running) {
            one.following().interrupt();
            one.delivering().interrupt();
        }
        for (var one : running) {
            join(one.following(), deadline);
            join(one.delivering(), deadline);
        }
    }

    private static void join(RestartingThread thread, long deadline) {
        try {
            var left = Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
            if (!thread.join(left)) {
                log.atWarn().addKeyValue("thread", thread).log("informer thread did not stop");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

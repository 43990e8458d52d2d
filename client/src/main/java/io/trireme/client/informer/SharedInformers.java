package io.trireme.client.informer;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ApiClient;
import io.trireme.client.ResourceType;
import io.trireme.common.loop.BackgroundLoop;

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
 * A factory that shares one informer per kind and options among all callers. Each informer has two
 * virtual threads: one watches the server, and one delivers changes. {@link #close} stops them.
 */
public final class SharedInformers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedInformers.class);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

    private record Key(ResourceType<?> type, InformerOptions options) {}

    private record Running<T extends HasMetadata>(
            String name, Reflector<T> reflector, DeltaQueue<T> queue, CachedInformer<T> informer) {}

    private record Threads(BackgroundLoop following, BackgroundLoop delivering) {}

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
     * @param firstReads the limit on initial reads, shared with the process's other informers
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
     * Removes fields from each object of a kind before it is cached, to save memory. Remove only
     * fields that no user of these informers reads or writes back. Call this before the first
     * informer of the kind is requested.
     *
     * @param what modifies the object
     */
    public synchronized <T extends HasMetadata> void drop(Class<T> type, Consumer<T> what) {
        drop(ResourceType.of(type), what);
    }

    /** Like {@link #drop(Class, Consumer)}, for a resource that may be known only at run time. */
    public synchronized <T extends HasMetadata> void drop(ResourceType<T> type, Consumer<T> what) {
        drops.put(type, requireNonNull(what, "what"));
    }

    public <T extends HasMetadata> Informer<T> informer(Class<T> type) {
        return informer(type, InformerOptions.ALL);
    }

    /** Returns the informer for a kind. After {@link #start}, a new informer starts at once. */
    public <T extends HasMetadata> Informer<T> informer(Class<T> type, InformerOptions options) {
        return informer(ResourceType.of(type), options);
    }

    /** Returns the informer for a resource that may be known only at run time. */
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

    /** Returns the informer for all objects of a resource, if one was requested. */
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
        var reflector =
                new Reflector<>(
                        resource,
                        options,
                        intake,
                        queue,
                        firstReads,
                        new ReflectorBackoff(name, random, metrics),
                        metrics);
        return new Running<>(
                name, reflector, queue, new CachedInformer<>(name, queue, reflector::findFailure));
    }

    /** Starts all informers; idempotent. */
    public synchronized void start() {
        if (started || closed) {
            return;
        }
        started = true;
        informers.forEach((key, running) -> threads.put(key, start(running)));
    }

    private static Threads start(Running<?> running) {
        return new Threads(
                BackgroundLoop.restarting("reflector-" + running.name(), running.reflector()::run)
                        .start(),
                BackgroundLoop.restarting("informer-" + running.name(), running.informer()::deliver)
                        .start());
    }

    /**
     * Waits until all informers requested so far have synced.
     *
     * @return false on a timeout
     */
    public boolean awaitSynced(Duration limit) throws InterruptedException {
        return CachedInformer.awaitSynced(all(), limit);
    }

    private synchronized List<CachedInformer<?>> all() {
        var all = new ArrayList<CachedInformer<?>>();
        informers.values().forEach(running -> all.add(running.informer()));
        return all;
    }

    /** Delivers every cached object to all handlers again, as an add. Does not block. */
    public synchronized void replay() {
        informers.values().forEach(running -> running.queue().replay());
    }

    /** Like {@link #replay()}, for the objects of one namespace. */
    public synchronized void replay(String namespace) {
        informers.values().forEach(running -> running.queue().replay(namespace));
    }

    /** Returns the resources that have not synced, for a readiness report. */
    public List<String> unsynced() {
        return CachedInformer.unsynced(all());
    }

    /** Stops all threads and waits for them; idempotent. The caches remain readable. */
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
            one.following().stop();
            one.delivering().stop();
        }
        for (var one : running) {
            join(one.following(), deadline);
            join(one.delivering(), deadline);
        }
    }

    private static void join(BackgroundLoop thread, long deadline) {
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

package io.trireme.controllers.cache;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.trireme.client.ApiClient;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.FirstReads;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.informer.SharedInformers;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.controllers.discovery.ApiCatalog;
import io.trireme.controllers.discovery.ServedResource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The metadata of all objects that can be deleted, by uid and by owner, for all controllers that
 * handle any kind. A resource with a full cache is read there. Its own thread lists the server's
 * resources, starts a cache for each new one and drops those that are gone. It does so a second
 * after a CRD or an APIService has changed, and every half minute.
 */
public final class MetadataCaches implements AutoCloseable {
    /** A cached object and where it lives. */
    public record Cached(ServedResource resource, PartialObjectMetadata object) {}

    /** Makes the handler of a resource's cache when that begins. */
    @FunctionalInterface
    public interface Handlers {
        EventHandler<PartialObjectMetadata> of(ServedResource resource);
    }

    /**
     * @param own what keeps the informer going; empty if others do
     * @param openedAt nanoseconds of the monotonic clock
     */
    private record Cache(
            Informer<PartialObjectMetadata> informer,
            Optional<SharedInformers> own,
            long openedAt) {}

    /** Resources and their caches, replaced whole. */
    private record View(Optional<ApiCatalog> catalog, SortedMap<ServedResource, Cache> caches) {}

    /** When to ask again for the {@link #catalog}, without which nothing is said of any kind. */
    public static final Duration CATALOG_WAIT = Duration.ofMillis(200);

    /** How often it is looked which resources there are. */
    public static final Duration LOOK_PERIOD = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(MetadataCaches.class);
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);

    /** As long as Kubernetes waits for kinds that cannot be read (kubernetes#125796). */
    public static final Duration SYNC_LIMIT = Duration.ofSeconds(30);

    /** The groups whose objects add resources. */
    private static final Set<String> DEFINITIONS =
            Set.of("apiextensions.k8s.io", "apiregistration.k8s.io");

    private static final String UID = "uid";
    private static final String OWNER = "owner";

    private final ApiClient client;
    private final SharedInformers whole;
    private final RandomGenerator random;
    private final MetricRegistry metrics;
    private final LongSupplier nanoTime;
    private final FirstReads firstReads = new FirstReads();
    private final List<Handlers> handlers = new CopyOnWriteArrayList<>();
    private final Wakeup definitionChanged = new Wakeup();
    private final BackgroundLoop thread;
    private volatile View view = new View(Optional.empty(), new TreeMap<>(ServedResource.ORDER));

    /**
     * @param whole informers of others; all that they will ask for has been asked for
     */
    public MetadataCaches(
            ApiClient client,
            SharedInformers whole,
            RandomGenerator random,
            MetricRegistry metrics) {
        this(client, whole, random, metrics, System::nanoTime);
    }

    /**
     * @param nanoTime a monotonic clock in nanoseconds
     */
    public MetadataCaches(
            ApiClient client,
            SharedInformers whole,
            RandomGenerator random,
            MetricRegistry metrics,
            LongSupplier nanoTime) {
        this.client = MetadataTransport.over(client);
        this.whole = whole;
        this.random = random;
        this.metrics = metrics;
        this.nanoTime = nanoTime;
        this.thread = BackgroundLoop.restarting("metadata-caches", this::run);
    }

    /** Hears of all objects; only before the start. */
    public void addHandlers(Handlers added) {
        handlers.add(added);
    }

    /** Starts to look and to watch. */
    public void start() {
        thread.start();
    }

    /** Whether the resources are known and all their caches have their first full state. */
    public boolean synced() {
        return all(cache -> cache.informer().hasSynced());
    }

    /**
     * Like {@link #synced}, but without kinds that could not be read for half a minute: one whose
     * conversion webhook is gone must not keep the others waiting for ever.
     */
    public boolean usable() {
        long now = nanoTime.getAsLong();
        return all(cache ->
                cache.informer().hasSynced() || now - cache.openedAt() >= SYNC_LIMIT.toNanos());
    }

    private boolean all(Predicate<Cache> condition) {
        View now = view;
        return now.catalog().isPresent() && now.caches().values().stream().allMatch(condition);
    }

    /** Has the handlers hear again of every object that no other informer holds whole. */
    public void replay() {
        view.caches().values().forEach(cache -> cache.own().ifPresent(SharedInformers::replay));
    }

    /** The resource of a kind, as an owner reference names it. */
    public Optional<ServedResource> resource(String apiVersion, String kind) {
        return view.catalog().flatMap(catalog -> catalog.find(apiVersion, kind));
    }

    /** What the server has, as last looked up; empty before the first look. */
    public Optional<ApiCatalog> catalog() {
        return view.catalog();
    }

    /** Asks the server what it has now; the caches may not have followed yet. */
    public ApiCatalog readCatalog() throws InterruptedException {
        return ApiCatalog.read(client);
    }

    /** The resources that have a cache. */
    public Set<ServedResource> resources() {
        return Collections.unmodifiableSet(view.caches().keySet());
    }

    /** Reads the metadata of a resource's objects from the server. */
    public ResourceClient<PartialObjectMetadata> reader(ServedResource resource) {
        return client.resource(resource.type());
    }

    /** The cache of a resource; empty if the server has none such, or its objects stay for ever. */
    public Optional<Informer<PartialObjectMetadata>> objects(ServedResource resource) {
        return Optional.ofNullable(view.caches().get(resource)).map(Cache::informer);
    }

    public Optional<Cached> findUid(String uid) {
        for (Map.Entry<ServedResource, Cache> cache : view.caches().entrySet()) {
            List<PartialObjectMetadata> found = cache.getValue().informer().byIndex(UID, uid);
            if (!found.isEmpty()) {
                return Optional.of(new Cached(cache.getKey(), found.getFirst()));
            }
        }
        return Optional.empty();
    }

    /** Objects with an owner reference to this uid. */
    public List<Cached> dependents(String uid) {
        List<Cached> found = new ArrayList<>();
        view.caches()
                .forEach((resource, cache) ->
                        cache.informer()
                                .byIndex(OWNER, uid)
                                .forEach(one -> found.add(new Cached(resource, one))));
        return found;
    }

    private void run() throws InterruptedException {
        while (true) {
            try {
                update(ApiCatalog.read(client));
                definitionChanged.await(LOOK_PERIOD.minus(RETRY_PERIOD));
            } catch (RuntimeException e) {
                log.atWarn()
                        .addKeyValue("reason", e.toString())
                        .log("API discovery failed; will retry");
            }
            // Discovery follows a definition with a short delay, and definitions come in bursts.
            Thread.sleep(RETRY_PERIOD);
        }
    }

    private void update(ApiCatalog catalog) {
        SortedMap<ServedResource, Cache> before = view.caches();
        SortedMap<ServedResource, Cache> after = new TreeMap<>(ServedResource.ORDER);
        SortedMap<ServedResource, Cache> opened = new TreeMap<>(ServedResource.ORDER);
        for (ServedResource resource : catalog.resources()) {
            if (covers(resource)) {
                Cache known = before.get(resource);
                if (known == null) {
                    opened.put(resource, open(resource));
                } else {
                    after.put(resource, known);
                }
            }
        }
        after.putAll(opened);
        List<Cache> gone = new ArrayList<>();
        for (Map.Entry<ServedResource, Cache> entry : before.entrySet()) {
            if (after.containsKey(entry.getKey())) {
                continue;
            }
            // What an unreachable group holds is unknown, not gone.
            ServedResource resource = entry.getKey();
            if (catalog.isStale(resource) || entry.getValue().own().isEmpty()) {
                after.put(resource, entry.getValue());
            } else {
                gone.add(entry.getValue());
            }
        }
        view = new View(Optional.of(catalog), after);
        // Told only now, so that whoever hears of an object finds it here.
        opened.forEach((resource, cache) ->
                handlers.forEach(one -> cache.informer().addHandler(one.of(resource))));
        opened.values().forEach(cache -> cache.own().ifPresent(SharedInformers::start));
        gone.forEach(cache -> cache.own().ifPresent(SharedInformers::close));
    }

    private Cache open(ServedResource resource) {
        Optional<Informer<PartialObjectMetadata>> seen =
                whole.find(resource.group(), resource.version(), resource.resource())
                        .map(all -> new MetadataView<>(all));
        Optional<SharedInformers> own =
                seen.isPresent()
                        ? Optional.empty()
                        : Optional.of(new SharedInformers(client, random, metrics, firstReads));
        // No reader of these caches uses annotations, which may take 256 KiB of each object.
        own.ifPresent(informers ->
                informers.drop(
                        resource.type(), object -> object.getMetadata().setAnnotations(Map.of())));
        Informer<PartialObjectMetadata> informer =
                seen.orElseGet(
                        () -> own.orElseThrow().informer(resource.type(), InformerOptions.ALL));
        informer.addIndex(UID, object -> List.of(object.getMetadata().getUid()));
        informer.addIndex(OWNER, MetadataCaches::owners);
        if (DEFINITIONS.contains(resource.group())) {
            informer.addHandler(EventHandler.onChange(_ -> definitionChanged.signal()));
        }
        return new Cache(informer, own, nanoTime.getAsLong());
    }

    private static List<String> owners(PartialObjectMetadata object) {
        var references = object.getMetadata().getOwnerReferences();
        return references == null || references.isEmpty()
                ? List.of()
                : references.stream().map(OwnerReference::getUid).distinct().toList();
    }

    /** Whether it has a cache here. Events are many, own nothing and expire by themselves. */
    public static boolean covers(ServedResource resource) {
        return resource.can("delete")
                && resource.can("list")
                && resource.can("watch")
                && !resource.resource().equals("events");
    }

    @Override
    public void close() {
        thread.stop();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        view.caches().values().forEach(cache -> cache.own().ifPresent(SharedInformers::close));
    }
}

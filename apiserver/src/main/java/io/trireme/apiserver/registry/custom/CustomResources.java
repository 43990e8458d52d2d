package io.trireme.apiserver.registry.custom;

import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.definition.CustomVersion;
import io.trireme.apiserver.registry.cache.CacheFeed;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.WatchCache;
import io.trireme.apiserver.registry.object.Effects;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.read.FieldIndex;
import io.trireme.apiserver.upstream.WebhookCalls;
import io.trireme.store.Revision;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves what the CustomResourceDefinitions declare. It follows their cache on the feed's thread: a
 * resource is served, and its cache filled, before the feed moves past the revision that
 * established it. Whoever waits for that revision finds the resource on any server. Schemas are
 * parsed and their rules compiled by the first request that needs them, not here.
 */
public final class CustomResources {
    private static final Logger log = LoggerFactory.getLogger(CustomResources.class);

    private final WatchCache definitions;
    private final CacheFeed feed;
    private final ServedResources served;
    private final WebhookCalls webhooks;
    private final Supplier<String> uids;
    private final Runnable onProgress;
    private volatile boolean someTerminate;

    /** By the definition's name; the feed's thread only. */
    private Map<String, Served> present = new TreeMap<>();

    /** The revisions of definitions that are not served; the feed's thread only. */
    private Map<String, Revision> unserved = Map.of();

    /**
     * A definition with all that was made of it.
     *
     * @param superseded shared by the revisions of a definition that serve objects alike
     */
    private record Served(
            Revision revision,
            CustomDefinition definition,
            WatchCache cache,
            List<Resource> resources,
            Resource stored,
            AtomicBoolean superseded) {}

    private CustomResources(
            WatchCache definitions,
            CacheFeed feed,
            ServedResources served,
            WebhookCalls webhooks,
            Supplier<String> uids,
            Runnable onProgress) {
        this.definitions = definitions;
        this.feed = feed;
        this.served = served;
        this.webhooks = webhooks;
        this.uids = uids;
        this.onProgress = onProgress;
    }

    /**
     * Begins before the feed starts; goes on for as long as it runs.
     *
     * @param webhooks convert objects of definitions that ask for it
     * @param uids names what is asked of them
     * @param onProgress runs, on the feed's thread, when there may be something to do about a
     *     definition: it changed, or it waits for its objects to go and one of them changed
     */
    public static void follow(
            WatchCache definitions,
            CacheFeed feed,
            ServedResources served,
            WebhookCalls webhooks,
            Supplier<String> uids,
            Runnable onProgress) {
        var custom = new CustomResources(definitions, feed, served, webhooks, uids, onProgress);
        var _ = definitions.onChange(custom::refresh);
    }

    private void refresh() {
        var next = new TreeMap<String, Served>();
        var stillUnserved = new HashMap<String, Revision>();
        for (var object : definitions.snapshot().objects()) {
            var before = present.get(object.name());
            if (before != null && before.revision().equals(object.revision())) {
                next.put(object.name(), before);
                continue;
            }
            if (!object.revision().equals(unserved.get(object.name()))) {
                serve(object, before).ifPresent(one -> next.put(object.name(), one));
            }
            if (!next.containsKey(object.name())) {
                stillUnserved.put(object.name(), object.revision());
            }
        }
        unserved = stillUnserved;
        var previous = present;
        present = next;
        var resources = new ArrayList<Resource>();
        next.values().forEach(one -> resources.addAll(one.resources()));
        served.setCustom(resources, next.values().stream().map(Served::stored).toList());
        feed.follow(next.values().stream().map(Served::cache).toList());
        previous.forEach((name, old) -> retire(old, next.get(name)));
        someTerminate = next.values().stream().anyMatch(one -> one.definition().terminating());
        onProgress.run();
    }

    private void objectsChanged() {
        if (someTerminate) {
            onProgress.run();
        }
    }

    /** One that cannot be read must not stop the feed, and with it all resources. */
    private Optional<Served> serve(CachedObject object, Served before) {
        // A failure of the store is the feed's to handle: it loads the caches again.
        var loaded = StoredObject.of(object).findLoaded();
        if (loaded.isEmpty()) {
            return Optional.empty();
        }
        try {
            var definition = CustomDefinition.read(loaded.get().json().bytes());
            // The objects of a namesake would have the keys of the built-in ones.
            return definition.established() && !served.isBuiltIn(definition.groupResource())
                    ? Optional.of(serve(object, definition, before))
                    : Optional.empty();
        } catch (RuntimeException e) {
            log.atError()
                    .addKeyValue("definition", object.name())
                    .setCause(e)
                    .log("custom resource definition cannot be served");
            return Optional.empty();
        }
    }

    /**
     * Ends the watches of a definition that has changed or is gone.
     *
     * @param successor null if it is gone
     */
    private static void retire(Served old, Served successor) {
        if (successor != null && !successor.definition().servesAs(old.definition())) {
            old.superseded().set(true);
            old.cache().wakeWatchers();
        }
        if (successor == null || successor.cache() != old.cache()) {
            old.cache().close();
        }
    }

    private Served serve(CachedObject object, CustomDefinition definition, Served before) {
        var converter =
                definition
                        .conversionWebhook()
                        .<VersionConverter>map(
                                webhook -> new WebhookConversion(webhook, webhooks, uids))
                        .orElse(VersionConverter.RENAMING);
        var cache = cache(definition, before);
        var superseded =
                before != null && before.definition().servesAs(definition)
                        ? before.superseded()
                        : new AtomicBoolean();
        Function<CustomVersion, Resource> resource =
                version ->
                        new Resource(
                                version.definition(),
                                version.rules(),
                                definition.groupResource(),
                                new CustomView(version, definition, converter, superseded::get),
                                Effects.NONE,
                                cache);
        var resources = definition.versions().stream().map(resource).toList();
        return new Served(
                object.revision(),
                definition,
                cache,
                resources,
                resource.apply(definition.stored()),
                superseded);
    }

    /** A cache goes on as long as it holds the right objects and knows what selectors ask for. */
    private WatchCache cache(CustomDefinition definition, Served before) {
        var index = FieldIndex.of(definition.versions());
        boolean goesOn =
                before != null
                        && before.definition().groupResource().equals(definition.groupResource())
                        && index.sameAs(FieldIndex.of(before.definition().versions()));
        if (goesOn) {
            return before.cache();
        }
        var cache = new WatchCache(definition.groupResource(), index, definitions.memory());
        var _ = cache.onChange(this::objectsChanged);
        return cache;
    }
}

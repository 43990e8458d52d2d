package io.trireme.apiserver.registry.read;

import io.trireme.api.text.GoText;
import io.trireme.apiserver.registry.cache.CacheFeed;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.cache.StorePages;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOutcome;
import io.trireme.store.Revision;
import io.trireme.store.Store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Reads collections: of the present from the watch cache, once that has reached the store's
 * revision, and from the store if it does not; of a past revision from the store's history.
 */
public final class Listing {
    /** How long a list waits for a cache that lags, or for a revision of the future. */
    static final Duration WAIT_MAX = Duration.ofSeconds(3);

    /**
     * How much of what it reads from the store one list keeps; the rest is read again when sent.
     */
    private static final long HELD_BYTES_MAX = 1 << 20;

    /** As the store understands it. */
    private static final Revision PRESENT = Revision.ZERO;

    private final Store store;
    private final CacheFeed feed;
    private final CompactionGrace grace;

    public Listing(Store store, CacheFeed feed, LongSupplier nanoTime) {
        this.grace = new CompactionGrace(nanoTime);
        this.store = store;
        this.feed = feed;
    }

    /**
     * A page of a list.
     *
     * @param next where the next page begins, if there is one
     * @param remaining how many objects follow, where that is known
     */
    public record Page(
            List<StoredObject> objects,
            Revision revision,
            Optional<ContinueToken> next,
            OptionalLong remaining) {
        /** The number of leading objects up to the one that brings them to a size. */
        public int countWithin(long bytes) {
            return StoredObject.batchEnd(objects, 0, bytes);
        }

        public Page with(List<StoredObject> others) {
            return new Page(others, revision, next, remaining);
        }
    }

    /**
     * As {@link #list(Resource, ListOptions)}; a list with a limit also ends its page with the
     * object that brings it to a size.
     */
    public Page list(Resource resource, ListOptions options, long pageBytes)
            throws InterruptedException {
        var page = list(resource, options);
        int count = page.countWithin(pageBytes);
        if (options.limit() == 0 || count == page.objects().size()) {
            return page;
        }
        String last = below(page.objects().get(count - 1).path(), options.selection());
        var next = new ContinueToken(page.revision().value(), "/" + last + "\0");
        return new Page(
                page.objects().subList(0, count),
                page.revision(),
                Optional.of(next),
                OptionalLong.empty());
    }

    public Page list(Resource resource, ListOptions options) throws InterruptedException {
        Optional<Long> version;
        try {
            version = options.versionNumber();
        } catch (NumberFormatException e) {
            throw Failures.badRequest(
                    "invalid resource version: resourceVersion: Invalid value: "
                            + GoText.quoted(options.version())
                            + ": "
                            + e.getMessage());
        }
        if (!options.continueToken().isEmpty()) {
            var token = ContinueToken.parse(options.continueToken());
            if (version.isPresent() && version.get() != 0) {
                throw Failures.badRequest(
                        "specifying resource version is not allowed when using continue");
            }
            return fromStore(
                    resource,
                    // As in Kubernetes, whose cache ignores the limit of a list of any age.
                    version.isPresent() ? options.withLimit(0) : options,
                    new Revision(Math.max(0, token.revision())),
                    token.start(),
                    true);
        }
        boolean numbered = version.isPresent() && version.get() != 0;
        boolean exact =
                options.match().equals("Exact")
                        || (numbered && options.limit() > 0 && options.match().isEmpty());
        if (exact) {
            awaitRevision(version.orElseThrow());
            return fromStore(resource, options, new Revision(version.get()), "", false);
        }
        if (version.isEmpty()) {
            return reachesPresent()
                    ? fromCache(resource, options, options.limit() > 0)
                    : fromStore(resource, options, PRESENT, "", false);
        }
        awaitRevision(version.get());
        // Kubernetes' cache ignores the limit of a list that may be of any age.
        return fromCache(resource, options, numbered && options.limit() > 0);
    }

    /** All objects of a namespace, or of all if it is empty, as they are now. */
    public List<StoredObject> present(Resource resource, String namespace)
            throws InterruptedException {
        return reachesPresent()
                ? resource.cache().snapshot().namespace(namespace).stream()
                        .map(StoredObject::of)
                        .toList()
                : stored(resource, namespace);
    }

    /** As {@link #present}, for who knows that the cache lags. */
    public List<StoredObject> stored(Resource resource, String namespace)
            throws InterruptedException {
        return fromStore(resource, ListOptions.everything(resource, namespace), PRESENT, "", false)
                .objects();
    }

    /**
     * Whether the caches come to hold, in a short time, all that the store held when this was
     * called. Where they do not, Kubernetes reads the present from its store, and so does who asks
     * this.
     */
    public boolean reachesPresent() throws InterruptedException {
        return feed.await(store.currentRevision(), WAIT_MAX);
    }

    /**
     * Waits until the caches hold all that the store held when this was called.
     *
     * @throws io.trireme.api.status.ApiStatusException 504 if they lag
     */
    public void awaitPresent() throws InterruptedException {
        awaitRevision(store.currentRevision().value());
    }

    /** Waits until the caches hold a revision; never less than that they hold anything at all. */
    public void awaitRevision(long revision) throws InterruptedException {
        if (revision < 0 || !feed.await(new Revision(revision), WAIT_MAX)) {
            throw Failures.tooLargeVersion(revision, feed.progress().value());
        }
    }

    private Page fromCache(Resource resource, ListOptions options, boolean limited) {
        // Read before the snapshot: every change up to here is in it.
        var progress = feed.progress();
        var snapshot = resource.cache().snapshot();
        var revision = snapshot.revision().isAfter(progress) ? snapshot.revision() : progress;
        var part = snapshot.of(options.selection().scope(resource));
        return page(part, revision, options, limited, "");
    }

    /**
     * @param part the objects of {@link Selection#scope}, in order
     * @param start where the page begins, below what the list is about
     */
    private static Page page(
            List<CachedObject> part,
            Revision revision,
            ListOptions options,
            boolean limited,
            String start) {
        var selection = options.selection();
        if (selection.everything() && !limited && start.isEmpty()) {
            // A copy, since the part keeps the whole snapshot alive.
            var all = new CachedObjects(List.copyOf(part));
            return new Page(all, revision, Optional.empty(), OptionalLong.empty());
        }
        var candidates = selection.candidates(part);
        var found = new ArrayList<CachedObject>();
        var last = "";
        int index = -1;
        for (var candidate : candidates) {
            index++;
            boolean before =
                    !start.isEmpty() && below(candidate.path(), selection).compareTo(start) < 0;
            if (before || !selection.matches(candidate)) {
                continue;
            }
            if (limited && found.size() == options.limit()) {
                return new Page(
                        new CachedObjects(found),
                        revision,
                        Optional.of(
                                new ContinueToken(
                                        revision.value(), "/" + below(last, selection) + "\0")),
                        selection.everything()
                                ? OptionalLong.of(candidates.size() - index)
                                : OptionalLong.empty());
            }
            found.add(candidate);
            last = candidate.path();
        }
        return new Page(new CachedObjects(found), revision, Optional.empty(), OptionalLong.empty());
    }

    /** A path without the namespace that the list is about. */
    private static String below(String path, Selection selection) {
        return selection.namespace().isEmpty()
                ? path
                : path.substring(selection.namespace().length() + 1);
    }

    private Page fromStore(
            Resource resource, ListOptions options, Revision asked, String start, boolean continued)
            throws InterruptedException {
        var selection = options.selection();
        String prefix = StorageKeys.prefix(resource.storage(), selection.namespace());
        var whole = KeyRange.prefix(Bytes.utf8(prefix));
        var indexer = new FieldIndex(resource.definition());
        int prefixLength = StorageKeys.prefix(resource.storage()).length();
        var found = new ArrayList<StoredObject>();
        var range = new KeyRange(Bytes.utf8(prefix + start), whole.end());
        // Only a page of everything says how much follows it.
        boolean counted = options.limit() > 0 && selection.everything();
        var at = asked;
        long bytes = 0;
        while (true) {
            var request = StorePages.first(range).at(at);
            var read =
                    store.range(
                            counted
                                    ? request.withLimit(
                                            (int)
                                                    Math.min(
                                                            StorePages.ENTRIES_MAX,
                                                            options.limit() - found.size()))
                                    : request.uncounted());

            RangeOutcome.Found answer;
            switch (read) {
                case RangeOutcome.Found entries -> answer = entries;
                case RangeOutcome.Compacted(var compacted) -> {
                    return fromMemory(resource, options, at, compacted, start)
                            .orElseThrow(() -> expired(start, continued));
                }
                case RangeOutcome.Future(var current) ->
                        throw Failures.tooLargeVersion(at.value(), current.value());
            }
            at = answer.revision();
            int index = 0;
            var matching =
                    selection.everything()
                            ? Set.<String>of()
                            : matching(selection, indexer, answer.entries(), prefixLength);
            for (var entry : answer.entries()) {
                index++;
                String path = path(entry, prefixLength);
                if (selection.everything() || matching.contains(path)) {
                    bytes += entry.sizeBytes();
                    found.add(listed(resource, path, entry, bytes <= HELD_BYTES_MAX));
                }
                boolean full = options.limit() > 0 && found.size() == options.limit();
                boolean last = index == answer.entries().size() && !answer.more();
                if (full && !last) {
                    return new Page(
                            found,
                            at,
                            Optional.of(
                                    new ContinueToken(
                                            at.value(), "/" + below(path, selection) + "\0")),
                            counted
                                    ? OptionalLong.of(answer.count() - index)
                                    : OptionalLong.empty());
                }
            }
            if (!answer.more()) {
                return new Page(found, at, Optional.empty(), OptionalLong.empty());
            }
            range = new KeyRange(answer.entries().getLast().key().next(), whole.end());
        }
    }

    /** An entry of the store as an item of a list; it shares the cache's body where it can. */
    private static StoredObject listed(
            Resource resource, String path, KeyValue entry, boolean hold) {
        var cached = resource.cache().find(path);
        if (cached.isPresent() && cached.get().revision().equals(entry.modified())) {
            return StoredObject.of(cached.get());
        }
        return hold
                ? StoredObject.listed(entry, path)
                : new StoredObject(
                        resource.cache().memory().bodies().reference(entry),
                        entry.modified(),
                        path);
    }

    /** The paths of those that are selected. */
    private static Set<String> matching(
            Selection selection, FieldIndex indexer, List<KeyValue> entries, int prefixLength) {
        var objects =
                entries.stream()
                        .map(entry -> indexer.index(path(entry, prefixLength), entry))
                        .toList();
        return selection.candidates(objects).stream()
                .filter(selection::matches)
                .map(CachedObject::path)
                .collect(Collectors.toSet());
    }

    private static String path(KeyValue entry, int prefixLength) {
        return entry.key().toUtf8().substring(prefixLength);
    }

    /** A page at a compacted revision, if the cache can still rebuild it (KEP-4988). */
    private Optional<Page> fromMemory(
            Resource resource, ListOptions options, Revision at, Revision compacted, String start)
            throws InterruptedException {
        if (!grace.covers(at, compacted)) {
            return Optional.empty();
        }
        awaitRevision(at.value());
        return resource.cache()
                .at(at)
                .map(past -> past.of(options.selection().scope(resource)))
                .map(part -> page(part, at, options, options.limit() > 0, start));
    }

    private static RuntimeException expired(String start, boolean continued) {
        return continued
                ? new ExpiredContinue(new ContinueToken(ContinueToken.NEWEST, start).encoded())
                : Failures.expired("The resourceVersion for the provided list is too old.");
    }

    /** A token whose revision is compacted; the answer offers one to go on without consistency. */
    public static final class ExpiredContinue extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String token;

        ExpiredContinue(String token) {
            super("continue token expired");
            this.token = token;
        }

        public String token() {
            return token;
        }
    }
}

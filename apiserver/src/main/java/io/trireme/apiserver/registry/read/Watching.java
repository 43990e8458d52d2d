package io.trireme.apiserver.registry.read;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.trireme.api.codec.WatchItem;
import io.trireme.api.kinds.core.NodePeerView;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.StatusObject;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodySource;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.registry.cache.CacheEvent;
import io.trireme.apiserver.registry.cache.CacheFeed;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.WatchCursor;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.store.Revision;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Serves watches from the watch cache. A watch's own thread sends the initial objects, bookmarks
 * and events that are costly to encode. In between it sleeps, and the connection's event loop sends
 * the events ({@link BodySink#relay}).
 */
public final class Watching {
    /** A watch that names no time ends after one to two of these, so that clients spread. */
    private static final Duration TIMEOUT_MIN = Duration.ofMinutes(30);

    private static final Duration BOOKMARK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration BOOKMARK_BEFORE_END = Duration.ofSeconds(2);

    private final CacheFeed feed;
    private final Listing listing;
    private final Clock clock;
    private final ReplyMemory memory;
    private final MetricRegistry metrics;
    private final Counter open;

    public Watching(
            CacheFeed feed,
            Listing listing,
            Clock clock,
            ReplyMemory memory,
            MetricRegistry metrics) {
        this.memory = memory;
        this.feed = feed;
        this.listing = listing;
        this.clock = clock;
        this.metrics = metrics;
        open = metrics.counter("apiserver_registered_watchers");
    }

    public ApiReply watch(Resource resource, ListOptions options, ReplyForm form)
            throws InterruptedException {
        Optional<Long> version;
        try {
            version = options.versionNumber();
        } catch (NumberFormatException e) {
            throw Failures.plain(
                    "resourceVersion: Invalid value: "
                            + GoText.quoted(options.version())
                            + ": "
                            + e.getMessage());
        }
        // The number is unsigned, the store's revisions are not: no store gets that far.
        if (version.isPresent() && version.get() < 0) {
            throw Failures.tooLargeVersion(version.get(), feed.progress().value());
        }
        boolean fromPresent = version.isEmpty() || version.get() == 0;
        boolean initialEvents = options.sendInitialEvents().orElse(fromPresent);
        awaitStart(version, options, initialEvents);
        var scope = options.selection().scope(resource);
        Start start;
        if (initialEvents || fromPresent) {
            var progress = feed.progress();
            var opened = resource.cache().openAtPresent(scope);
            var at = opened.state().revision();
            start =
                    new Start(
                            new AtomicReference<>(
                                    initialEvents ? opened.state().of(scope) : List.of()),
                            opened.cursor(),
                            at.isAfter(progress) ? at : progress);
        } else {
            var asked = new Revision(version.get());
            var cursor = resource.cache().openAfter(asked, scope);
            if (cursor.isEmpty()) {
                return tooOld(form, asked, resource.cache().horizon());
            }
            start = new Start(new AtomicReference<>(List.of()), cursor.get(), asked);
        }
        var headers = contentType(form);
        return new ApiReply.Streaming(
                200, headers, sink -> new Session(resource, options, form, start, sink).run());
    }

    /**
     * The Nodes in the {@link NodePeerView}. Protobuf and Tables are rejected, because they would
     * share their cached encodings with the whole Nodes of the same revision.
     */
    public static Resource peerView(Resource resource, ListOptions options, ReplyForm form) {
        var reduced = resource.cache().reduced();
        if (reduced.isEmpty()
                || !options.selection().everything()
                || form.syntax() != ReplyForm.Syntax.JSON
                || form.shape() == ReplyForm.Shape.TABLE) {
            throw Failures.badRequest(
                    NodePeerView.PARAMETER
                            + " needs a watch of all Nodes in JSON, without a selector or a Table");
        }
        return resource.withCache(reduced.get());
    }

    /** Waits until the cache holds what a watch begins with. */
    private void awaitStart(Optional<Long> version, ListOptions options, boolean initialEvents)
            throws InterruptedException {
        if (version.isPresent()) {
            listing.awaitRevision(initialEvents ? version.get() : 0);
        } else if (options.sendInitialEvents().orElse(false)) {
            listing.awaitPresent();
        } else if (!listing.reachesPresent()) {
            // As in Kubernetes, which does not wait here: a watch gets to the present by itself.
            listing.awaitRevision(0);
        }
    }

    /** As {@link #watch}; each event is a message. */
    public ApiReply overWebSocket(Resource resource, ListOptions options, ReplyForm form)
            throws InterruptedException {
        var cut =
                form.syntax() == ReplyForm.Syntax.PROTOBUF
                        ? ApiReply.Cut.FRAMES
                        : ApiReply.Cut.LINES;
        var headers = HttpHeaders.EMPTY;
        return switch (watch(resource, options, form)) {
            case ApiReply.Full(_, _, byte[] body) ->
                    new ApiReply.Messages(headers, cut, sink -> sink.write(body));
            case ApiReply.Streaming(_, _, var writer) ->
                    new ApiReply.Messages(headers, cut, writer);
            case ApiReply.Messages _, ApiReply.Upgrade _ ->
                    throw new IllegalStateException("a watch leaves HTTP by itself");
        };
    }

    /**
     * @param initial the objects to begin with; cleared once they are sent, since they keep an old
     *     state of the cache alive
     * @param revision the revision of those, or after which the events begin
     */
    private record Start(
            AtomicReference<List<CachedObject>> initial, WatchCursor cursor, Revision revision) {}

    private static ApiReply tooOld(ReplyForm form, Revision asked, Revision horizon) {
        var status =
                StatusObject.failure(
                        ApiStatus.expired(
                                "too old resource version: " + asked + " (" + horizon + ")"));
        return new ApiReply.Full(200, contentType(form), Renderer.event(form, "ERROR", status));
    }

    /**
     * When the next bookmark is due, by {@link System#nanoTime}: an interval from now, but before
     * the watch's end, so that its client resumes from there. At the end, that is never, once that
     * last one is sent.
     */
    static long nextBookmark(long now, long end) {
        long untilLast = end - BOOKMARK_BEFORE_END.toNanos() - now;
        return untilLast <= 0 ? end : now + Math.min(BOOKMARK_INTERVAL.toNanos(), untilLast);
    }

    private static HttpHeaders contentType(ReplyForm form) {
        String type = form.syntax().mediaType();
        boolean protobuf = form.syntax() == ReplyForm.Syntax.PROTOBUF;
        return HttpHeaders.of("Content-Type", protobuf ? type + ";stream=watch" : type);
    }

    /** One watch. */
    private final class Session implements BodySource {
        private final Resource resource;
        private final Counter terminated;
        private final Renderer renderer;
        private final WatchLines lines;
        private final ListOptions options;
        private final ReplyForm form;
        private final Start start;
        private final BodySink sink;
        private final ReplyBuffer out;
        private final Duration timeout;
        private long sentRevision;

        Session(
                Resource resource,
                ListOptions options,
                ReplyForm form,
                Start start,
                BodySink sink) {
            this.resource = resource;
            this.terminated =
                    metrics.counter(
                            "apiserver_terminated_watchers_total{group=\""
                                    + resource.storage().group()
                                    + "\",resource=\""
                                    + resource.storage().resource()
                                    + "\"}");
            this.renderer = new Renderer(resource, clock);
            this.lines = new WatchLines(options.selection(), form, renderer);
            this.options = options;
            this.form = form;
            this.start = start;
            this.sink = sink;
            out = new ReplyBuffer(sink, memory);
            timeout =
                    options.timeout()
                            .orElseGet(() ->
                                    TIMEOUT_MIN.plusSeconds(
                                            clock.below((int) TIMEOUT_MIN.toSeconds())));
        }

        void run() throws IOException, InterruptedException {
            open.inc();
            var reader = Thread.currentThread();
            sink.onClose(reader::interrupt);
            try (var _ = start.cursor()) {
                if (!resource.view().superseded()) {
                    sendInitial();
                    loadEncoder();
                    follow();
                }
            } catch (ApiStatusException e) {
                // An object that cannot be shown (a conversion failed, its body is compacted): the
                // client relists.
                out.append(Renderer.event(form, "ERROR", StatusObject.failure(e.status())));
                out.flush();
            } catch (InterruptedException e) {
                if (sink.isOpen()) {
                    throw e;
                }
                // The client is gone or the server drains: the watch is over.
            } finally {
                open.dec();
            }
        }

        private void sendInitial() throws IOException, InterruptedException {
            var selected =
                    options.selection().candidates(start.initial().getAndSet(List.of())).stream()
                            .filter(options.selection()::matches)
                            .toList();
            var objects = new ServedObjects(resource, new CachedObjects(selected), memory);
            var first = new Renderer(objects.resource(), clock);
            objects.forEach((object, _) ->
                    out.append(object, bytes -> lines.appendInitial(object, first, bytes)));

            sentRevision = start.revision().value();
            if (options.sendInitialEvents().orElse(false) && options.allowBookmarks()) {
                out.append(renderer.bookmark(form, sentRevision, true));
            }
            out.flush();
            // A watch without events yet is open all the same: its client waits for the headers.
            sink.flush();
        }

        /**
         * The first protobuf message of a kind reads tables from the jar, which no event loop may.
         */
        private void loadEncoder() {
            if (form.syntax() == ReplyForm.Syntax.PROTOBUF) {
                var _ = renderer.bookmark(form, sentRevision, false);
            }
        }

        private void follow() throws IOException, InterruptedException {
            long begin = System.nanoTime();
            long end = begin + timeout.toNanos();
            long nextBookmark = nextBookmark(begin, end);
            while (sink.isOpen()) {
                long now = System.nanoTime();
                if (now - end >= 0) {
                    return;
                }
                boolean bookmarks = options.allowBookmarks();
                long wake = end - now;
                if (bookmarks && nextBookmark - end < 0) {
                    wake = Math.min(wake, Math.max(0, nextBookmark - now));
                }
                boolean due = bookmarks && now - nextBookmark >= 0;
                // Read before the events: what comes up to here is in them.
                var progress = feed.progress();
                var wait = due ? Duration.ZERO : min(Duration.ofNanos(wake), BOOKMARK_INTERVAL);
                if (!due && !start.cursor().isBehind() && sink.relay(this, wait)) {
                    if (!sink.isOpen()) {
                        return;
                    }
                    wait = Duration.ZERO;
                }
                var events = start.cursor().next(wait, resource.view()::superseded);
                if (resource.view().superseded()) {
                    // The client resumes from what it has, and gets the new definition's view.
                    return;
                }
                if (events.isEmpty()) {
                    // Too slow, or the cache began anew: the client resumes from what it has.
                    terminated.inc();
                    return;
                }
                sentRevision = Math.max(sentRevision, lines.send(events.get(), out));
                if (due && events.get().isEmpty()) {
                    sendBookmark(progress);
                    nextBookmark = nextBookmark(System.nanoTime(), end);
                }
                out.flush();
            }
        }

        /** Runs on an event loop, while the watch's thread sleeps. */
        @Override
        public Optional<byte[]> poll(Runnable onMore) {
            return pollLight(onMore)
                    .map(events -> {
                        byte[] bytes = lines.lines(events);
                        noteSent(events, bytes.length);
                        return bytes;
                    });
        }

        @Override
        public Optional<List<WatchItem>> pollStored(Runnable onMore) {
            return pollLight(onMore)
                    .map(events -> {
                        List<WatchItem> items = lines.stored(events);
                        noteSent(events, items.size());
                        return items;
                    });
        }

        private Optional<List<CacheEvent>> pollLight(Runnable onMore) {
            return start.cursor()
                    .poll(lines::areLight, onMore)
                    .filter(_ -> !resource.view().superseded());
        }

        private void noteSent(List<CacheEvent> events, int size) {
            if (size > 0) {
                sentRevision = Math.max(sentRevision, events.getLast().revision().value());
            }
        }

        private void sendBookmark(Revision progress) throws IOException {
            if (progress.value() > sentRevision) {
                sentRevision = progress.value();
                out.append(renderer.bookmark(form, sentRevision, false));
            }
        }
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}

package io.trireme.apiserver.registry.read;

import io.trireme.api.codec.WatchItem;
import io.trireme.apiserver.registry.cache.CacheEvent;
import io.trireme.apiserver.registry.object.ObjectView;
import io.trireme.apiserver.registry.object.StoredObject;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What one watch sends of events, as its selection sees them. Watches that take the same events in
 * the same form share the bytes of all of them. Used by one thread at a time.
 */
final class WatchLines {
    /** The size of the objects whose events are encoded together. */
    private static final int BATCH_BYTES_MAX = 256 << 10;

    /** The size of the objects whose events an event loop sends in one write. */
    private static final int LIGHT_BYTES_MAX = 64 << 10;

    private static final byte[] NOTHING = {};

    private final Selection selection;
    private final ReplyForm form;
    private final Renderer renderer;
    private boolean columnsSent;

    WatchLines(Selection selection, ReplyForm form, Renderer renderer) {
        this.selection = selection;
        this.form = form;
        this.renderer = renderer;
    }

    /** What makes two watchers' bytes of an event equal. */
    private record Encoding(
            ReplyForm form, CacheEvent.Type type, boolean columns, ObjectView view) {}

    /** As {@link Encoding}, of so many events in a row. */
    private record Several(int events, ReplyForm form, Selection selection) {}

    /** Appends an object that is there when the watch begins. */
    void appendInitial(StoredObject object, Renderer by, ByteArrayOutputStream out) {
        by.appendEvent(form, CacheEvent.Type.ADDED, object, wantsColumns(), out);
    }

    /**
     * Sends what concerns the selection.
     *
     * @return the revision of the last event that was sent; 0 if there was none
     */
    long send(List<CacheEvent> events, ReplyBuffer out) throws IOException, InterruptedException {
        long sent = 0;
        int from = 0;
        while (from < events.size()) {
            int end = batchEnd(events, from);
            var last = events.get(end - 1);
            boolean any =
                    end - from == 1
                            ? sendOne(last, out)
                            : sendBatch(events.subList(from, end), out);
            sent = any ? last.revision().value() : sent;
            from = end;
        }
        return sent;
    }

    /**
     * Whether an event loop may call {@link #lines} for these events: they are small, and need no
     * store, conversion or Table.
     */
    boolean areLight(List<CacheEvent> events) {
        int bytes = 0;
        for (var event : events) {
            bytes += event.bodyBytes();
            if (bytes > LIGHT_BYTES_MAX || !isLight(event)) {
                return false;
            }
        }
        return true;
    }

    private boolean isLight(CacheEvent event) {
        return form.shape() != ReplyForm.Shape.TABLE
                && selection.view().identity()
                && event.isOnHeap();
    }

    /** Where the events end that are encoded together; a large one stands alone. */
    private int batchEnd(List<CacheEvent> events, int from) {
        // Where another process converts the objects, one may fail: those before it still go out.
        if (columnsDue() || selection.view().remote()) {
            return from + 1;
        }
        int end = from;
        int bytes = 0;
        while (end < events.size()
                && bytes < BATCH_BYTES_MAX
                && events.get(end).bodyBytes() <= ReplyBuffer.SMALL_BYTES_MAX) {
            bytes += events.get(end++).bodyBytes();
        }
        return Math.max(end, from + 1);
    }

    private boolean sendOne(CacheEvent event, ReplyBuffer out)
            throws IOException, InterruptedException {
        var shown = shown(event);
        if (shown.isPresent()) {
            out.appendShared(shown.get().object(), () -> line(event, shown.get()));
        }
        return shown.isPresent();
    }

    private boolean sendBatch(List<CacheEvent> events, ReplyBuffer out) throws IOException {
        byte[] lines = lines(events);
        out.append(lines);
        return lines.length > 0;
    }

    /** The bytes of what concerns the selection among consecutive events. */
    byte[] lines(List<CacheEvent> events) {
        return switch (events.size()) {
            case 0 -> NOTHING;
            case 1 -> line(events.getFirst());
            default ->
                    form.inProcess()
                            ? joined(events)
                            : events.getLast()
                                    .encodedWithoutWaiting(
                                            new Several(events.size(), form, selection),
                                            () -> joined(events));
        };
    }

    /** The light events that concern the selection, with their objects as they are stored. */
    List<WatchItem> stored(List<CacheEvent> events) {
        var items = new ArrayList<WatchItem>(events.size());
        for (var event : events) {
            shown(event)
                    .ifPresent(one -> items.add(renderer.stored(form, one.type(), one.object())));
        }
        return items;
    }

    private byte[] joined(List<CacheEvent> events) {
        var lines = new ArrayList<byte[]>(events.size());
        int length = 0;
        for (var event : events) {
            lines.add(line(event));
            length += lines.getLast().length;
        }
        var joined = ByteBuffer.allocate(length);
        lines.forEach(joined::put);
        return joined.array();
    }

    /** An event as this watch reports it. */
    private record Shown(CacheEvent.Type type, StoredObject object) {}

    /** For the selection an object may come or go though it is there before and after. */
    private Optional<Shown> shown(CacheEvent event) {
        boolean was = event.previous().map(selection::selects).orElse(false);
        boolean is = event.type() != CacheEvent.Type.DELETED && selection.selects(event.object());
        if (!was && !is) {
            return Optional.empty();
        }
        var type =
                is
                        ? was ? CacheEvent.Type.MODIFIED : CacheEvent.Type.ADDED
                        : CacheEvent.Type.DELETED;
        var object = is ? event.object() : event.previous().orElseThrow();
        return Optional.of(new Shown(type, new StoredObject(object.body(), event.revision())));
    }

    private byte[] line(CacheEvent event) {
        return shown(event).map(shown -> line(event, shown)).orElse(NOTHING);
    }

    private byte[] line(CacheEvent event, Shown shown) {
        boolean columns = wantsColumns();
        var encoding = new Encoding(form, shown.type(), columns, selection.view());
        Supplier<byte[]> encoder =
                () -> renderer.event(form, shown.type(), shown.object(), columns);
        if (form.inProcess()) {
            // A server has one informer for an object, so nobody would ask for these bytes again.
            return encoder.get();
        }
        return isLight(event)
                ? event.encodedWithoutWaiting(encoding, encoder)
                : event.encoded(encoding, encoder);
    }

    private boolean columnsDue() {
        return form.shape() == ReplyForm.Shape.TABLE && !columnsSent;
    }

    /** A Table watch describes its columns in its first event only. */
    private boolean wantsColumns() {
        boolean wants = columnsDue();
        columnsSent = true;
        return wants;
    }
}

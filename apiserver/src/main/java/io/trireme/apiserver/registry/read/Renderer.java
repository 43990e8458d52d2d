package io.trireme.apiserver.registry.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.WatchItem;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.WatchFrame;
import io.trireme.api.table.TablePrinter;
import io.trireme.apiserver.registry.cache.CacheEvent;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.ByteArrayOutputStream;
import java.util.List;

/** Writes the objects of one resource in the form that a client wants. */
public final class Renderer {
    private static final String INITIAL_EVENTS_END = "k8s.io/initial-events-end";
    private static final String PARTIAL = "PartialObjectMetadata";

    private final Resource resource;
    private final Clock clock;

    public Renderer(Resource resource, Clock clock) {
        this.resource = resource;
        this.clock = clock;
    }

    /** One object. */
    byte[] object(ReplyForm form, StoredObject object) {
        if (form.syntax() == ReplyForm.Syntax.PROTOBUF) {
            return new Envelope(apiVersion(form), kind(form), content(form, object)).seal();
        }
        if (form.shape() == ReplyForm.Shape.OBJECT && resource.view().identity()) {
            long version = object.revision().value();
            // Compact JSON ends with a newline, and adding it later would copy the object again.
            return form.pretty()
                    ? object.json().withVersion(version)
                    : object.json().lineWithVersion(version);
        }
        return Json.write(tree(form, served(object), true));
    }

    /** The tree of an object in a form. */
    public ObjectNode tree(ReplyForm form, ObjectNode object, boolean withColumns) {
        return switch (form.shape()) {
            case OBJECT -> object;
            case METADATA -> partial(form, object);
            case TABLE -> {
                var table = tableHead(form);
                var metadata = table.putObject("metadata");
                String version = ObjectMeta.text(object, "resourceVersion");
                if (!version.isEmpty()) {
                    metadata.put("resourceVersion", version);
                }
                putColumns(table, withColumns);
                table.putArray("rows").add(row(form, object));
                yield table;
            }
        };
    }

    private String apiVersion(ReplyForm form) {
        return form.shape() == ReplyForm.Shape.OBJECT
                ? resource.definition().kind().groupVersion().toString()
                : form.metaApiVersion();
    }

    private String kind(ReplyForm form) {
        return form.shape() == ReplyForm.Shape.OBJECT ? resource.kind() : PARTIAL;
    }

    /** An object in protobuf, without its kind. */
    byte[] content(ReplyForm form, StoredObject object) {
        return KeptForm.of(
                resource,
                form.shape(),
                object,
                loaded -> ProtobufForms.content(tree(form, servedInProtobuf(loaded), false)));
    }

    private ObjectNode servedInProtobuf(StoredObject object) {
        if (!resource.view().identity()) {
            return served(object);
        }
        if (object.source().isEmpty()) {
            return (ObjectNode)
                    Json.parseForProtobuf(object.json().withVersion(object.revision().value()));
        }
        var source = object.source().get();
        var copy = source.objectNode().setAll(source);
        copy.putObject("metadata")
                .setAll(ObjectMeta.of(source))
                .put("resourceVersion", object.revision().toString());
        return copy;
    }

    private ObjectNode served(StoredObject object) {
        return resource.view().served(object.tree());
    }

    private static ObjectNode partial(ReplyForm form, ObjectNode object) {
        var partial = JsonNodeFactory.instance.objectNode();
        partial.put("kind", PARTIAL);
        partial.put("apiVersion", form.metaApiVersion());
        partial.set("metadata", ObjectMeta.of(object));
        return partial;
    }

    private static ObjectNode tableHead(ReplyForm form) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("kind", "Table")
                .put("apiVersion", form.metaApiVersion());
    }

    private void putColumns(ObjectNode table, boolean withColumns) {
        if (!withColumns) {
            table.putNull("columnDefinitions");
            return;
        }
        var columns = table.putArray("columnDefinitions");
        for (var column : TablePrinter.columns(resource.definition())) {
            columns.addObject()
                    .put("name", column.name())
                    .put("type", column.type())
                    .put("format", column.format())
                    .put("description", TablePrinter.description(column))
                    .put("priority", column.priority());
        }
    }

    private ObjectNode row(ReplyForm form, ObjectNode object) {
        var row = JsonNodeFactory.instance.objectNode();
        var cells = row.putArray("cells");
        TablePrinter.rowCells(resource.definition(), object, clock.now()).forEach(cells::add);
        var conditions = TablePrinter.rowConditions(resource.definition(), object);
        if (!conditions.isEmpty()) {
            var list = row.putArray("conditions");
            conditions.forEach(list::add);
        }
        switch (form.include()) {
            case NONE -> row.putNull("object");
            case METADATA -> row.set("object", partial(form, object));
            case OBJECT -> row.set("object", object);
        }
        return row;
    }

    /**
     * What stands before the items of a list.
     *
     * @param metadata resourceVersion, continue, remainingItemCount
     */
    byte[] listHead(ReplyForm form, ObjectNode metadata) {
        String text = new String(Json.write(listTree(form, metadata)), UTF_8);
        String list = itemsField(form);
        return (text.substring(0, text.length() - 1) + ",\"" + list + "\":[").getBytes(UTF_8);
    }

    static String itemsField(ReplyForm form) {
        return form.shape() == ReplyForm.Shape.TABLE ? "rows" : "items";
    }

    /** A list without its items. */
    ObjectNode listTree(ReplyForm form, ObjectNode metadata) {
        var head = JsonNodeFactory.instance.objectNode();
        switch (form.shape()) {
            case OBJECT -> {
                head.put("kind", resource.definition().listKind());
                head.put("apiVersion", resource.definition().kind().groupVersion().toString());
                head.set("metadata", metadata);
            }
            case METADATA -> {
                head.put("kind", "PartialObjectMetadataList");
                head.put("apiVersion", form.metaApiVersion());
                head.set("metadata", metadata);
            }
            case TABLE -> {
                head = tableHead(form);
                head.set("metadata", metadata);
                putColumns(head, true);
            }
        }
        return head;
    }

    /** A whole list of objects that are not stored, so that it has no version. */
    public ObjectNode list(ReplyForm form, List<ObjectNode> objects) {
        var list = listTree(form, JsonNodeFactory.instance.objectNode());
        var items = list.putArray(itemsField(form));
        objects.forEach(object -> items.add(item(form, object)));
        return list;
    }

    private ObjectNode item(ReplyForm form, ObjectNode object) {
        return switch (form.shape()) {
            case OBJECT -> {
                if (!itemsSayTheirKind()) {
                    object.remove(List.of("kind", "apiVersion"));
                }
                yield object;
            }
            case METADATA -> partial(form, object);
            case TABLE -> row(form, object);
        };
    }

    /** As in Kubernetes: only the lists of custom resources do. */
    private boolean itemsSayTheirKind() {
        return resource.definition().custom().isPresent();
    }

    /** Appends an item of a list. What is stored as it is served is copied, not read. */
    void appendItem(ReplyForm form, StoredObject object, ByteArrayOutputStream out) {
        if (!resource.view().identity()) {
            out.writeBytes(Json.write(item(form, served(object))));
            return;
        }
        switch (form.shape()) {
            case OBJECT -> {
                if (itemsSayTheirKind()) {
                    object.json().appendTo(out, object.revision().value());
                } else {
                    object.json().appendItemTo(out, object.revision().value());
                }
            }
            case METADATA -> appendPartial(form, object, out);
            case TABLE -> appendRow(form, object, out);
        }
    }

    private static void appendPartial(
            ReplyForm form, StoredObject object, ByteArrayOutputStream out) {
        String head =
                "{\"kind\":\""
                        + PARTIAL
                        + "\",\"apiVersion\":\""
                        + form.metaApiVersion()
                        + "\",\"metadata\":";
        out.writeBytes(head.getBytes(UTF_8));
        object.body()
                .held()
                .orElseGet(object::json)
                .appendMetadataTo(out, object.revision().value());
        out.write('}');
    }

    private void appendRow(ReplyForm form, StoredObject object, ByteArrayOutputStream out) {
        byte[] row = KeptForm.of(resource, form.shape(), object, this::rowText);
        RowText.append(row, clock.now(), out);
        out.writeBytes(",\"object\":".getBytes(UTF_8));
        switch (form.include()) {
            case NONE -> out.writeBytes("null".getBytes(UTF_8));
            case METADATA -> appendPartial(form, object, out);
            case OBJECT -> object.json().appendTo(out, object.revision().value());
        }
        out.write('}');
    }

    private byte[] rowText(StoredObject object) {
        var tree = served(object);
        return RowText.of(
                TablePrinter.cells(resource.definition(), tree),
                TablePrinter.rowConditions(resource.definition(), tree));
    }

    byte[] listTail() {
        return "]}\n".getBytes(UTF_8);
    }

    /** A watch's line for an event; the object carries the event's revision. */
    byte[] event(ReplyForm form, CacheEvent.Type type, StoredObject object, boolean withColumns) {
        int expectedBytes =
                form.shape() == ReplyForm.Shape.OBJECT ? object.body().sizeBytes() + 96 : 1024;
        var out = new ByteArrayOutputStream(expectedBytes);
        appendEvent(form, type, object, withColumns, out);
        return out.toByteArray();
    }

    /** As {@link #event}, in JSON and without a Table or a conversion, for this process. */
    WatchItem stored(ReplyForm form, CacheEvent.Type type, StoredObject object) {
        byte[] json = object.json().bytes();
        if (form.shape() == ReplyForm.Shape.METADATA) {
            var partial = new ByteArrayOutputStream(1024);
            appendPartial(form, object, partial);
            json = partial.toByteArray();
        }
        return new WatchItem.Stored(type.toString(), json, object.revision().value());
    }

    /** Appends {@link #event}. */
    void appendEvent(
            ReplyForm form,
            CacheEvent.Type type,
            StoredObject object,
            boolean withColumns,
            ByteArrayOutputStream out) {
        if (form.syntax() == ReplyForm.Syntax.PROTOBUF) {
            out.writeBytes(WatchFrame.of(type.toString(), object(form, object)));
            return;
        }
        byte[] head = ("{\"type\":\"" + type + "\",\"object\":").getBytes(UTF_8);
        if (form.shape() == ReplyForm.Shape.OBJECT && resource.view().identity()) {
            out.writeBytes(head);
            object.json().appendTo(out, object.revision().value());
        } else if (form.shape() == ReplyForm.Shape.METADATA && resource.view().identity()) {
            out.writeBytes(head);
            appendPartial(form, object, out);
        } else {
            // Made before anything is appended: an object that cannot be shown leaves no half line.
            byte[] json = Json.write(tree(form, served(object), withColumns));
            out.writeBytes(head);
            out.writeBytes(json);
        }
        out.writeBytes("}\n".getBytes(UTF_8));
    }

    /** A watch's line that only tells how far it is. */
    byte[] bookmark(ReplyForm form, long revision, boolean endOfInitialEvents) {
        var kind = resource.definition().kind();
        var object =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", kind.kind())
                        .put("apiVersion", kind.groupVersion().toString());
        var metadata = object.putObject("metadata");
        metadata.put("resourceVersion", Long.toString(revision));
        if (endOfInitialEvents) {
            metadata.putObject("annotations").put(INITIAL_EVENTS_END, "true");
        }
        return event(form, "BOOKMARK", tree(form, object, false));
    }

    /** An event about an object that is not stored. */
    static byte[] event(ReplyForm form, String type, ObjectNode object) {
        if (form.syntax() == ReplyForm.Syntax.PROTOBUF) {
            return WatchFrame.of(type, ProtobufForms.body(object));
        }
        var line = JsonNodeFactory.instance.objectNode().put("type", type);
        line.set("object", object);
        return (new String(Json.write(line), UTF_8) + "\n").getBytes(UTF_8);
    }
}

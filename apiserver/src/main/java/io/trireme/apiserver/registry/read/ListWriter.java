package io.trireme.apiserver.registry.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.ListPieces;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.YamlText;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.StoredObject;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** The writer of one list response. Every syntax is written item by item. */
final class ListWriter {
    private final Renderer renderer;
    private final ReplyForm form;
    private final ObjectNode metadata;
    private final ServedObjects objects;
    private final ReplyMemory memory;

    /**
     * @param metadata resourceVersion, continue, remainingItemCount
     */
    ListWriter(
            ReplyForm form,
            ObjectNode metadata,
            ServedObjects objects,
            Clock clock,
            ReplyMemory memory) {
        this.renderer = new Renderer(objects.resource(), clock);
        this.form = form;
        this.metadata = metadata;
        this.objects = objects;
        this.memory = memory;
    }

    /** The whole list as compact JSON; for short lists only. */
    byte[] json() throws IOException, InterruptedException {
        var out = new ByteArrayOutputStream();
        out.writeBytes(renderer.listHead(form, metadata));
        objects.forEach((object, first) -> appendJson(object, first, out));
        out.writeBytes(renderer.listTail());
        return out.toByteArray();
    }

    void writeTo(BodySink client) throws IOException, InterruptedException {
        boolean indented = form.pretty() && form.syntax() == ReplyForm.Syntax.JSON;
        var out = new ReplyBuffer(indented ? new IndentingSink(client) : client, memory);
        switch (form.syntax()) {
            case JSON -> writeJson(out);
            case YAML -> writeYaml(out);
            case PROTOBUF -> writeProtobuf(out);
        }
        out.send();
    }

    private void writeJson(ReplyBuffer out) throws IOException, InterruptedException {
        out.append(renderer.listHead(form, metadata));
        objects.forEach(
                (object, first) -> out.append(object, bytes -> appendJson(object, first, bytes)));
        out.append(renderer.listTail());
    }

    private void appendJson(StoredObject object, boolean first, ByteArrayOutputStream out) {
        if (!first) {
            out.write(',');
        }
        renderer.appendItem(form, object, out);
    }

    /** The list has items. They go where the YAML of an empty list has its empty sequence. */
    private void writeYaml(ReplyBuffer out) throws IOException, InterruptedException {
        String field = Renderer.itemsField(form);
        var list = renderer.listTree(form, metadata);
        list.putArray(field);
        String text = new String(YamlText.write(list), UTF_8);
        String empty = "\n" + field + ": []\n";
        int at = text.indexOf(empty);
        out.append((text.substring(0, at) + "\n" + field + ":\n").getBytes(UTF_8));
        objects.forEach((object, _) -> out.append(object, bytes -> appendYaml(object, bytes)));
        out.append(text.substring(at + empty.length()).getBytes(UTF_8));
    }

    /** A sequence below a top-level field is not indented, so an item reads as it does alone. */
    private void appendYaml(StoredObject object, ByteArrayOutputStream out) {
        var json = new ByteArrayOutputStream();
        renderer.appendItem(form, object, json);
        out.writeBytes(
                YamlText.write(
                        JsonNodeFactory.instance
                                .arrayNode()
                                .add(Json.parseWrapped(json.toByteArray()))));
    }

    /**
     * The length stands before the items, so a first pass measures them. The second pass finds
     * their encodings in the cache, or encodes them again.
     */
    private void writeProtobuf(ReplyBuffer out) throws IOException, InterruptedException {
        var head = renderer.listTree(form, metadata);
        byte[] listMetadata = ListPieces.metadata(metadata);
        var itemBytes = new AtomicLong();
        objects.forEach((object, _) ->
                itemBytes.addAndGet(ListPieces.itemBytes(renderer.content(form, object))));
        out.append(
                Envelope.head(
                        head.path("apiVersion").asString(""),
                        head.path("kind").asString(""),
                        listMetadata.length + itemBytes.get()));
        out.append(listMetadata);
        objects.forEach((object, _) ->
                out.append(
                        object,
                        bytes -> {
                            byte[] content = renderer.content(form, object);
                            itemBytes.addAndGet(-ListPieces.itemBytes(content));
                            ListPieces.appendItem(content, bytes);
                        }));
        if (itemBytes.get() != 0) {
            throw new IOException("the items of a list changed their size while it was sent");
        }
        out.append(Envelope.tail());
    }
}

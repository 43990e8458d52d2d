package io.trireme.apiserver.registry.read;

import io.trireme.api.codec.IndentedJson;
import io.trireme.api.codec.Json;
import io.trireme.api.status.StatusObject;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.YamlText;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.store.Bytes;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** Makes replies of rendered objects. */
public final class Replies {
    /** A list longer than this is sent while it is written. */
    private static final int WHOLE_BYTES_MAX = 128 << 10;

    private final Clock clock;
    private final ReplyMemory memory;

    public Replies(Clock clock, ReplyMemory memory) {
        this.clock = clock;
        this.memory = memory;
    }

    public ApiReply object(int status, Resource resource, ReplyForm form, StoredObject object) {
        form.requireFor(resource, false);
        byte[] body = new Renderer(resource, clock).object(form, object);
        return whole(status, form, body);
    }

    /**
     * The response to a GET. A large object is not held while the response waits for memory: it is
     * read again when it can be sent.
     *
     * @param key where the store holds the object
     */
    public ApiReply found(Resource resource, ReplyForm form, Bytes key, StoredObject object) {
        if (object.body().sizeBytes() <= WHOLE_BYTES_MAX || resource.view().remote()) {
            return object(200, resource, form, object);
        }
        form.requireFor(resource, false);
        var body =
                resource.cache().memory().bodies().reference(key, object.revision(), object.json());
        var large = new StoredObject(body, object.revision());
        return new ApiReply.Streaming(
                200,
                contentType(form),
                sink -> {
                    var out = new ReplyBuffer(sink, memory);
                    out.appendShared(
                            large,
                            () ->
                                    finished(
                                            form,
                                            new Renderer(resource, clock).object(form, large)));
                    out.send();
                });
    }

    /** A tree that is no object of the resource: a Scale, a Status. */
    public ApiReply tree(int status, ReplyForm form, ObjectNode tree) {
        boolean protobuf = form.syntax() == ReplyForm.Syntax.PROTOBUF;
        byte[] body = protobuf ? ProtobufForms.body(tree) : Json.write(tree);
        return whole(status, form, body);
    }

    public ApiReply list(Resource resource, ReplyForm form, Listing.Page page)
            throws InterruptedException {
        form.requireFor(resource, true);
        var objects = new ServedObjects(resource, page.objects(), memory);
        var writer = new ListWriter(form, metadata(resource, form, page), objects, clock, memory);
        if (form.syntax() == ReplyForm.Syntax.PROTOBUF || !isShort(page)) {
            return new ApiReply.Streaming(200, contentType(form), writer::writeTo);
        }
        try {
            return whole(200, form, writer.json());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isShort(Listing.Page page) {
        long bytes = 0;
        for (var object : page.objects()) {
            bytes += object.body().sizeBytes();
            if (bytes > WHOLE_BYTES_MAX) {
                return false;
            }
        }
        return true;
    }

    private static ObjectNode metadata(Resource resource, ReplyForm form, Listing.Page page) {
        var metadata = JsonNodeFactory.instance.objectNode();
        metadata.put("resourceVersion", page.revision().toString());
        if (resource.definition().custom().isPresent() && form.shape() == ReplyForm.Shape.OBJECT) {
            // As in Kubernetes, whose lists of custom resources are no Go structs.
            metadata.put("continue", "");
        }
        page.next().ifPresent(token -> metadata.put("continue", token.encoded()));
        page.remaining().ifPresent(count -> metadata.put("remainingItemCount", count));
        return metadata;
    }

    private static ApiReply whole(int status, ReplyForm form, byte[] bytes) {
        return new ApiReply.Full(status, contentType(form), finished(form, bytes));
    }

    private static byte[] finished(ReplyForm form, byte[] bytes) {
        return switch (form.syntax()) {
            case PROTOBUF -> bytes;
            case YAML -> YamlText.write(Json.parseWrapped(bytes));
            case JSON -> {
                if (form.pretty()) {
                    yield IndentedJson.of(bytes);
                }
                if (bytes.length > 0 && bytes[bytes.length - 1] == '\n') {
                    yield bytes;
                }
                byte[] line = Arrays.copyOf(bytes, bytes.length + 1);
                line[bytes.length] = '\n';
                yield line;
            }
        };
    }

    private static HttpHeaders contentType(ReplyForm form) {
        return HttpHeaders.of("Content-Type", form.syntax().mediaType());
    }

    /** The Status of a delete after which nothing is left. */
    public static ObjectNode deleted(Resource resource, StoredObject object) {
        var status = StatusObject.success(200);
        var tree = object.tree();
        var details = status.putObject("details");
        details.put("name", ObjectMeta.name(tree));
        if (!resource.name().group().isEmpty()) {
            details.put("group", resource.name().group());
        }
        details.put("kind", resource.name().resource());
        details.put("uid", ObjectMeta.uid(tree));
        return status;
    }
}

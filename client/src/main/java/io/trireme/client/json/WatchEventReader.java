package io.trireme.client.json;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.trireme.api.codec.WatchItem;
import io.trireme.api.codec.WithoutManagedFields;
import io.trireme.client.ApiClientException;
import io.trireme.client.WatchedEvent;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/** Reads one event of a watch. */
public final class WatchEventReader {
    private WatchEventReader() {}

    /**
     * @throws ApiClientException if the line is an error from the server
     * @throws MalformedObjectException if the line is not an event
     */
    public static <T extends HasMetadata> WatchedEvent<T> read(byte[] line, Class<T> type) {
        try (var parser = ObjectCodec.MAPPER.createParser(WithoutManagedFields.ofEvent(line))) {
            return read(parser, type);
        } catch (JacksonException | IllegalArgumentException e) {
            throw new MalformedObjectException(type, e);
        }
    }

    /**
     * @throws MalformedObjectException if the object is not of this type
     */
    public static <T extends HasMetadata> WatchedEvent<T> read(
            WatchItem.Stored event, Class<T> type) {
        T object = ObjectCodec.read(event.json(), type);
        object.getMetadata().setResourceVersion(Long.toString(event.revision()));
        return new WatchedEvent<>(WatchedEvent.Kind.valueOf(event.type()), object);
    }

    private static <T extends HasMetadata> WatchedEvent<T> read(JsonParser parser, Class<T> type) {
        parser.nextToken();
        String kind = "";
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            if (name.equals("type")) {
                kind = parser.getString();
            } else if (name.equals("object") && !kind.isEmpty()) {
                // Servers send the type first, so the object needs no tree.
                return event(kind, type, parser);
            } else {
                throw new IllegalArgumentException("a watch event begins with its type");
            }
        }
        throw new IllegalArgumentException("a watch event without object");
    }

    private static <T extends HasMetadata> WatchedEvent<T> event(
            String kind, Class<T> type, JsonParser parser) {
        if (kind.equals("ERROR")) {
            JsonNode status = ObjectCodec.MAPPER.readTree(parser);
            throw new ApiClientException(StatusReader.read(status, 500));
        }
        if (kind.equals("BOOKMARK")) {
            // Most kinds have no objects in a new cluster, and each watch begins with a bookmark:
            // to read it as an object would have the kind's deserializers built for nothing.
            PartialObjectMetadata bookmark =
                    ObjectCodec.reader(PartialObjectMetadata.class).readValue(parser);
            return new WatchedEvent<>(
                    WatchedEvent.Kind.BOOKMARK, ObjectCodec.only(bookmark.getMetadata(), type));
        }
        T object = ObjectCodec.reader(type).readValue(parser);
        return new WatchedEvent<>(WatchedEvent.Kind.valueOf(kind), object);
    }
}

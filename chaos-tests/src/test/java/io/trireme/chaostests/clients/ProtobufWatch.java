package io.trireme.chaostests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.openapi.Pair;
import io.kubernetes.client.proto.Meta.WatchEvent;
import io.kubernetes.client.proto.Runtime.Unknown;
import io.kubernetes.client.proto.V1.ConfigMap;

import okhttp3.Response;
import okhttp3.internal.http2.StreamResetException;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Watches ConfigMaps in protobuf, which the official client does for JSON alone: four bytes of
 * length, then a {@code WatchEvent} around a whole body.
 */
final class ProtobufWatch {
    private static final String TYPE = "application/vnd.kubernetes.protobuf";

    /** {@code k8s} and a zero stand before every object. */
    private static final int MAGIC_BYTES = 4;

    private final ApiClient client;
    private final String path;

    ProtobufWatch(ApiClient client, String path) {
        this.client = client;
        this.path = path;
    }

    /** The first so many changes after a version; watches anew when a watch is cut. */
    List<String> events(String after, int count) throws IOException, ApiException {
        var seen = new ArrayList<String>();
        String version = after;
        while (seen.size() < count) {
            var response = open(version);
            assertEquals(200, response.code(), response::toString);
            try (var frames = new DataInputStream(response.body().byteStream())) {
                while (seen.size() < count) {
                    byte[] frame = new byte[frames.readInt()];
                    frames.readFully(frame);
                    var event = WatchEvent.parseFrom(frame);
                    var map = ConfigMap.parseFrom(content(event));
                    seen.add(event.getType() + " " + map.getMetadata().getName());
                    version = map.getMetadata().getResourceVersion();
                }
            } catch (EOFException | SocketException | StreamResetException _) {
                // The server ended the watch: it goes on at another one.
            }
        }
        return seen;
    }

    private static ByteString content(WatchEvent event) throws IOException {
        var envelope = event.getObject().getRaw();
        return Unknown.parseFrom(envelope.substring(MAGIC_BYTES)).getRaw();
    }

    private Response open(String version) throws IOException, ApiException {
        return client.buildCall(
                        client.getBasePath(),
                        path,
                        "GET",
                        List.of(
                                new Pair("watch", "true"),
                                new Pair("resourceVersion", version),
                                new Pair("timeoutSeconds", "30")),
                        List.of(),
                        null,
                        Map.of("Accept", TYPE + ";stream=watch"),
                        Map.of(),
                        Map.of(),
                        new String[] {"BearerToken"},
                        null)
                .execute();
    }
}

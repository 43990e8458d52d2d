package io.trireme.node.kubelet.server;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.StatusObject;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.UpgradedConnection;
import io.trireme.serving.http.WebSocketConnection;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An exec or attach whose client speaks {@code v5.channel.k8s.io} over a WebSocket, translated to
 * {@code v4.channel.k8s.io} over SPDY. Each message begins with the number of its channel, and each
 * channel is one SPDY stream. Version 5 adds a message that closes a channel, which becomes SPDY's
 * FIN. Terminal sizes and the final Status have the same form on both sides.
 */
final class RemoteCommandTranslator implements ApiReply.Conversation {
    private static final int STDIN = 0;
    private static final int STDOUT = 1;
    private static final int STDERR = 2;
    private static final int ERROR = 3;
    private static final int RESIZE = 4;
    private static final int CLOSE_SIGNAL = 255;
    private static final List<String> STREAM_TYPES =
            List.of("stdin", "stdout", "stderr", "error", "resize");
    private static final int STATUS_BYTES_MAX = 1024 * 1024;

    private final RuntimeConnection runtime;
    private final Set<Integer> inputs = new HashSet<>();
    private final Set<Integer> outputs = new HashSet<>(Set.of(ERROR));

    RemoteCommandTranslator(RuntimeConnection runtime, StreamOptions options) {
        this.runtime = runtime;
        if (options.stdin()) {
            inputs.add(STDIN);
        }
        if (options.tty()) {
            inputs.add(RESIZE);
        }
        if (options.stdout()) {
            outputs.add(STDOUT);
        }
        if (options.stderr()) {
            outputs.add(STDERR);
        }
    }

    private static int streamId(int channel) {
        return 2 * channel + 1;
    }

    @Override
    public void hold(UpgradedConnection client) throws IOException {
        var webSocket = new WebSocketConnection(client);
        var spdy = new SpdyClient(runtime);
        Optional<Upload> upload = Optional.empty();
        byte[] status;
        try (runtime) {
            client.onClose(runtime::close);
            var types = new TreeMap<Integer, String>();
            Stream.concat(inputs.stream(), outputs.stream())
                    .forEach(channel -> types.put(streamId(channel), STREAM_TYPES.get(channel)));
            spdy.createStreams(types);
            upload = Optional.of(Upload.start(client, runtime, () -> upload(webSocket, spdy)));
            // Clients take an empty message on the lowest output channel as the start.
            webSocket.send(message(Collections.min(outputs), new byte[0]));
            status = download(spdy, webSocket);
        } catch (IOException e) {
            // Without a Status, clients would report success. If it is the client that failed,
            // sending it fails too.
            var failure =
                    ApiStatus.internal(
                            "the stream from the container runtime broke: " + e.getMessage());
            status = Json.write(StatusObject.failure(failure));
        } finally {
            spdy.endReading();
            if (upload.isEmpty()) {
                spdy.endWriting();
            }
        }
        webSocket.send(message(ERROR, status));
        webSocket.sendClose();
        upload.ifPresent(Upload::awaitEnd);
    }

    /** Copies the output, and returns the Status, which is sent last. */
    private byte[] download(SpdyClient spdy, WebSocketConnection client) throws IOException {
        var status = new ByteArrayOutputStream();
        while (!outputs.isEmpty()) {
            var data = spdy.read().orElseThrow(() -> new EOFException("it closed the connection"));
            int channel = data.streamId() / 2;
            if (!outputs.contains(channel)) {
                continue;
            }
            if (channel == ERROR) {
                status.writeBytes(data.bytes());
            } else if (data.bytes().length > 0) {
                client.send(message(channel, data.bytes()));
            }
            if (status.size() > STATUS_BYTES_MAX) {
                throw new ProtocolException("its status is too large");
            }
            if (data.last()) {
                outputs.remove(channel);
            }
        }
        if (status.size() == 0) {
            throw new EOFException("it sent no status");
        }
        return status.toByteArray();
    }

    private static byte[] message(int channel, byte[] bytes) {
        return ByteBuffer.allocate(1 + bytes.length).put((byte) channel).put(bytes).array();
    }

    /** Messages for channels that are not open are skipped, as in Kubernetes. */
    private void upload(WebSocketConnection client, SpdyClient spdy) throws IOException {
        byte[] buffer = new byte[Tunnel.BUFFER_BYTES];
        try {
            while (client.nextMessage()) {
                int channel = readByte(client);
                if (channel == CLOSE_SIGNAL) {
                    int closed = readByte(client);
                    if (inputs.remove(closed)) {
                        spdy.finish(streamId(closed));
                    }
                } else if (inputs.contains(channel)) {
                    for (int length; (length = client.read(buffer)) >= 0; ) {
                        spdy.write(streamId(channel), buffer, 0, length);
                    }
                }
            }
        } finally {
            spdy.endWriting();
        }
    }

    private static int readByte(WebSocketConnection client) throws IOException {
        byte[] one = new byte[1];
        return client.read(one) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public void abandon() {
        runtime.close();
    }
}

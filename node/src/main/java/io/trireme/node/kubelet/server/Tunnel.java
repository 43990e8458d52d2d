package io.trireme.node.kubelet.server;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.UpgradedConnection;
import io.trireme.serving.http.WebSocketConnection;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** A stream whose bytes pass between client and runtime without being interpreted. */
final class Tunnel implements ApiReply.Conversation {
    static final int BUFFER_BYTES = 32 * 1024;

    private final RuntimeConnection runtime;
    private final boolean inWebSocket;

    private Tunnel(RuntimeConnection runtime, boolean inWebSocket) {
        this.runtime = runtime;
        this.inWebSocket = inWebSocket;
    }

    /** The client speaks the runtime's protocol. */
    static Tunnel plain(RuntimeConnection runtime) {
        return new Tunnel(runtime, false);
    }

    /** The client wraps the runtime's protocol in binary WebSocket messages. */
    static Tunnel inWebSocket(RuntimeConnection runtime) {
        return new Tunnel(runtime, true);
    }

    @Override
    public void hold(UpgradedConnection client) throws IOException {
        if (inWebSocket) {
            copyMessages(client);
        } else {
            copyBytes(client);
        }
    }

    private void copyBytes(UpgradedConnection client) throws IOException {
        try (runtime) {
            var _ = Upload.start(client, runtime, () -> uploadBytes(client.input()));
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length; (length = runtime.read(buffer)) >= 0; ) {
                client.write(Arrays.copyOf(buffer, length));
                client.flush();
            }
        }
    }

    private void uploadBytes(InputStream client) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int length; (length = client.read(buffer)) >= 0; ) {
            runtime.write(buffer, length);
        }
    }

    private void copyMessages(UpgradedConnection client) throws IOException {
        var webSocket = new WebSocketConnection(client);
        var upload = Upload.start(client, runtime, () -> uploadMessages(webSocket));
        try (runtime) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length; (length = runtime.read(buffer)) >= 0; ) {
                webSocket.send(Arrays.copyOf(buffer, length));
            }
        }
        webSocket.sendClose();
        upload.awaitEnd();
    }

    private void uploadMessages(WebSocketConnection client) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        while (client.nextMessage()) {
            for (int length; (length = client.read(buffer)) >= 0; ) {
                runtime.write(buffer, length);
            }
        }
    }

    @Override
    public void abandon() {
        runtime.close();
    }
}

package io.trireme.operations.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.StatusReader;
import io.trireme.config.admin.Endpoint;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** A client of {@code pods/exec} over WebSocket, as kubectl uses it. */
final class PodExec {
    private static final int OUTPUT_BYTES_MAX = 64 << 10;
    private static final int STDOUT = 1;
    private static final int STATUS = 3;

    private final Endpoint endpoint;

    PodExec(Endpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Returns the standard output of a command that succeeded. */
    String run(ObjectKey pod, List<String> command, Duration timeout)
            throws IOException, InterruptedException {
        String query =
                command.stream()
                        .map(word -> "&command=" + URLEncoder.encode(word, UTF_8))
                        .collect(Collectors.joining());
        var uri =
                URI.create(
                        "wss://%s/api/v1/namespaces/%s/pods/%s/exec?container=check&stdout=true%s"
                                .formatted(
                                        endpoint.servers().getFirst().getRawAuthority(),
                                        pod.namespace(),
                                        pod.name(),
                                        query));
        var output = new Output();
        var credentials = endpoint.authenticate();
        var http = HttpClient.newBuilder().sslContext(credentials.tls()).build();
        var request = http.newWebSocketBuilder().subprotocols("v5.channel.k8s.io");
        credentials.headers().forEach(request::header);
        var socket = request.buildAsync(uri, output);
        try {
            return socket.thenCompose(_ -> output.result)
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("no response within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException(describe(e.getCause()), e);
        } finally {
            var _ = socket.thenAccept(WebSocket::abort);
            http.shutdownNow();
        }
    }

    private static String describe(Throwable failure) {
        if (failure instanceof WebSocketHandshakeException rejected) {
            var response = rejected.getResponse();
            byte[] body = Objects.toString(response.body(), "").getBytes(UTF_8);
            return StatusReader.read(response.statusCode(), new TreeMap<>(), body).message();
        }
        return Objects.toString(failure.getMessage(), failure.toString());
    }

    /** The first byte of a message is its channel. The command's Status comes last. */
    private static final class Output implements WebSocket.Listener {
        final CompletableFuture<String> result = new CompletableFuture<>();
        private final ByteArrayOutputStream stdout = new ByteArrayOutputStream();
        private final ByteArrayOutputStream status = new ByteArrayOutputStream();
        private int channel = -1;

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            if (channel < 0 && data.hasRemaining()) {
                channel = Byte.toUnsignedInt(data.get());
            }
            byte[] bytes = new byte[data.remaining()];
            data.get(bytes);
            if (channel == STDOUT) {
                stdout.writeBytes(bytes);
            } else if (channel == STATUS) {
                status.writeBytes(bytes);
            }
            if (last) {
                channel = -1;
            }
            if (stdout.size() + status.size() > OUTPUT_BYTES_MAX) {
                fail("the output exceeds " + OUTPUT_BYTES_MAX + " bytes");
            } else {
                socket.request(1);
            }
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            if (status.size() == 0) {
                fail("the connection closed before the command exited");
                return null;
            }
            JsonNode exit = Json.parse(status.toByteArray());
            if (exit.path("status").asString("").equals("Success")) {
                result.complete(stdout.toString(UTF_8));
            } else {
                fail(exit.path("message").asString("the command failed"));
            }
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            result.completeExceptionally(error);
        }

        private void fail(String message) {
            result.completeExceptionally(new IOException(message));
        }
    }
}

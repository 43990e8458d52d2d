package io.trireme.apiserver.http;

import static io.trireme.serving.http.Wire.ok;
import static io.trireme.serving.http.Wire.readToEnd;
import static io.trireme.serving.http.Wire.text;
import static io.trireme.serving.http.Wire.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiRequest;
import io.trireme.serving.http.RequestHandler;
import io.trireme.serving.http.Wire;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Locale;

/** Replies to requests whose bodies still come, as another server gives them. */
final class EarlyReplyIT {
    @TempDir Path folder;
    private Wire wire;

    @BeforeEach
    void open() {
        wire = new Wire(folder);
        wire.serve(
                new RequestHandler() {
                    @Override
                    public boolean takesBodyAsItComes(String target) {
                        return true;
                    }

                    // Reads the body of /whole only.
                    @Override
                    public void handle(ApiRequest request, Target target)
                            throws IOException, InterruptedException {
                        int size = 0;
                        if (request.path().equals("/whole")) {
                            size = request.stream().orElseThrow().body().readAllBytes().length;
                        }
                        target.send(ok(text(size + 1)));
                    }
                });
    }

    @AfterEach
    void close() {
        wire.close();
    }

    /** Else it would send its next request to a connection that is being closed. */
    @Test
    void clientIsToldThatItsConnectionEnds() throws Exception {
        try (var socket = wire.socket()) {
            write(socket, "POST /whole HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc");
            String first = ForwardingServer.readHead(socket.getInputStream());
            assertFalse(first.toLowerCase(Locale.ROOT).contains("connection: close"), first);
            assertEquals("abcd", new String(socket.getInputStream().readNBytes(4), UTF_8));

            write(socket, "POST /early HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\n\r\nabc");
            String second = readToEnd(socket);
            assertTrue(second.toLowerCase(Locale.ROOT).contains("connection: close"), second);
        }
    }

    @Test
    void clientOfHttp2KeepsItsAnswer() throws Exception {
        try (var client = wire.client(Version.HTTP_2)) {
            var large = BodyPublishers.ofByteArray(text(4 * 1024 * 1024));
            for (int i = 0; i < 20; i++) {
                var request = wire.request("/early").POST(large).build();
                assertEquals("a", client.send(request, BodyHandlers.ofString()).body());
            }
        }
    }
}

package io.trireme.node.kubelet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

@Tag("linux")
final class NodeLogsEndpointTest {
    private static final String CONTENT = "line\n".repeat(20_000);

    @TempDir Path root;

    private record Sink(ByteArrayOutputStream bytes) implements BodySink {
        @Override
        public void write(byte[] chunk) {
            bytes.writeBytes(chunk);
        }

        @Override
        public void flush() {}

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void onClose(Runnable action) {}
    }

    @BeforeEach
    void createFiles() throws IOException {
        Path pods = Files.createDirectories(root.resolve("log/pods"));
        Files.createSymbolicLink(
                root.resolve("log/inside"), Files.writeString(pods.resolve("<a b>"), CONTENT));
        Files.writeString(Files.createDirectory(root.resolve("private")).resolve("<a b>"), "other");
        Files.createSymbolicLink(root.resolve("log/outside"), root.resolve("private"));
    }

    private ApiReply get(String path) {
        var request =
                new ApiRequest(
                        "GET",
                        "/logs/" + path,
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        new byte[0],
                        Optional.empty(),
                        "");
        return new NodeLogsEndpoint(root.resolve("log")).reply(request, List.of(path.split("/")));
    }

    private static String body(ApiReply reply) throws Exception {
        if (reply instanceof ApiReply.Streaming(_, _, var writer)) {
            var sink = new Sink(new ByteArrayOutputStream());
            writer.writeTo(sink);
            return sink.bytes().toString(UTF_8);
        }
        return new String(((ApiReply.Full) reply).body(), UTF_8);
    }

    @Test
    void directoriesAreListedWithEscapedLinks() throws Exception {
        assertTrue(body(get("")).contains("<a href=\"pods/\">pods/</a>"));
        assertEquals(
                "<pre>\n<a href=\"pods/%3Ca%20b%3E\">&lt;a b&gt;</a>\n</pre>\n", body(get("pods")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pods/<a b>", "inside"})
    void fileIsServedWhole(String path) throws Exception {
        assertEquals(CONTENT, body(get(path)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "outside", "outside/<a b>", "../private", "ROOT/private"})
    void nothingOutsideTheDirectoryIsFound(String path) {
        assertEquals(404, get(path.replace("ROOT", root.toString())).status());
    }

    @Test
    void directoryThatBecomesASymlinkIsNotFollowed() throws IOException {
        ApiReply reply = get("pods/<a b>");
        Files.move(root.resolve("log/pods"), root.resolve("log/old"));
        Files.move(root.resolve("log/outside"), root.resolve("log/pods"));
        assertThrows(IOException.class, () -> body(reply));
    }
}

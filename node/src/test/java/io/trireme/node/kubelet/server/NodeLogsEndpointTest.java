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
import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@Tag("linux")
final class NodeLogsEndpointTest {
    private static final String CONTENT = "line\n".repeat(20_000);

    private static SystemJournal journal;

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

    @BeforeAll
    static void writeJournal(@TempDir Path directory) throws InterruptedException {
        var export = new StringBuilder();
        long micros = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli() * 1000;
        for (String line :
                List.of(
                        "web one",
                        "web --two $HOME",
                        "web drüben",
                        "trireme-agent up",
                        "db ready")) {
            String[] parts = line.split(" ", 2);
            micros += 1_000_000;
            export.append(
                    """
                    __REALTIME_TIMESTAMP=%d
                    __MONOTONIC_TIMESTAMP=%1$d
                    _BOOT_ID=0123456789abcdef0123456789abcdef
                    _SYSTEMD_UNIT=%2$s.service
                    MESSAGE=%3$s

                    """
                            .formatted(micros, parts[0], parts[1]));
        }
        Path file = directory.resolve("test.journal");
        new Commands()
                .run(
                        List.of("/lib/systemd/systemd-journal-remote", "--output=" + file, "-"),
                        export.toString());
        journal = new SystemJournal(List.of("journalctl", "--file=" + file));
    }

    private ApiReply get(String path) throws InterruptedException {
        return get(path, "", journal);
    }

    private ApiReply get(String path, String query, SystemJournal source)
            throws InterruptedException {
        var request =
                new ApiRequest(
                        "GET",
                        "/logs/" + path,
                        QueryParameters.parse(query),
                        HttpHeaders.EMPTY,
                        new byte[0],
                        Optional.empty(),
                        "");
        return new NodeLogsEndpoint(root.resolve("log"), source)
                .reply(request, List.of(path.split("/")));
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
    void nothingOutsideTheDirectoryIsFound(String path) throws Exception {
        assertEquals(404, get(path.replace("ROOT", root.toString())).status());
    }

    @Test
    void directoryThatBecomesASymlinkIsNotFollowed() throws Exception {
        ApiReply reply = get("pods/<a b>");
        Files.move(root.resolve("log/pods"), root.resolve("log/old"));
        Files.move(root.resolve("log/outside"), root.resolve("log/pods"));
        assertThrows(IOException.class, () -> body(reply));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    query=web                                       | one,--two $HOME,drüben
                    query=kubelet&query=db.service                  | up,ready
                    query=web&tailLines=1&boot=0                    | drüben
                    query=web&untilTime=2026-01-01T00:00:01Z        | one
                    query=web&sinceTime=2026-01-01T02:00:03%2B02:00 | drüben
                    query=web&pattern=--two+%5C$HOME                | --two $HOME
                    query=web&pattern=%C3%BCb                       | drüben
                    query=--version                                 | log not found for --version
                    query=..                                        | log not found for ..
                    """)
    void querySelectsEntriesOfTheJournal(String query, String messages) throws Exception {
        String log = body(get("", query, journal)).strip();

        assertEquals(
                messages,
                log.replaceAll("(?m)^Jan 01 00:00:0\\d\\.0{6} .*?: ", "").replace('\n', ','));
    }

    @ParameterizedTest
    @ValueSource(strings = {"query=inside", "query=/inside", "query=pods"})
    void queryFindsFilesWithoutAJournal(String query) throws Exception {
        Files.writeString(root.resolve("log/pods/pods.log"), CONTENT);

        assertEquals(CONTENT, body(get("", query, new SystemJournal(List.of(root + "/missing")))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    query=                        | 400 | cannot be empty
                    tailLines=1                   | 406 | cannot be empty
                    query=web&sinceTime=yesterday | 400 | invalid time format
                    query=web&tailLines=all       | 400 | whole number
                    query=web&tailLines=100001    | 406 | between 0 and 100000
                    query=web&boot=1              | 406 | less than 1
                    query=web&pattern=(           | 406 | missing closing )
                    query=w*                      | 406 | unsupported characters
                    query=/inside&query=web       | 406 | cannot specify a file
                    query=/inside&tailLines=1     | 406 | file with options
                    query=inside&tailLines=1      | 200 | try without specifying options
                    query=../private              | 404 | not found
                    """)
    void badQueryNamesItsCause(String query, int status, String cause) throws Exception {
        ApiReply reply = get("", query, journal);

        assertEquals(status, reply.status());
        assertTrue(body(reply).contains(cause), body(reply));
    }
}

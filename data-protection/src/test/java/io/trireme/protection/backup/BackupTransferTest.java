package io.trireme.protection.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.BodySink;
import io.trireme.client.ApiStream;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonStream;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

final class BackupTransferTest {
    @TempDir private Path server;
    @TempDir private Path laptop;

    private ServerConfig config;

    @BeforeEach
    void install() throws IOException {
        ClusterPki.openOrCreate(server, Instant.now()).issueServer("a", List.of());
        String text =
                """
                name: a
                cluster-id: memory
                data-dir: %1$s/store
                pki-dir: %1$s
                members: {a: "127.0.0.1:2380"}
                api-bind: 127.0.0.1:6443
                """
                        .formatted(server);
        config =
                ServerConfig.load(
                        Files.writeString(server.resolve("server.yaml"), text), List.of());
    }

    @Test
    void filesGetTheirNamesOnlyIfEveryPartHasArrived() throws Exception {
        List<String> lines = send();
        for (int count = 0; count < lines.size(); count++) {
            List<String> cut = lines.subList(0, count);
            assertThrows(IOException.class, () -> receive(cut));
        }
        var swapped = new ArrayList<>(lines);
        Collections.swap(swapped, 1, 2);
        assertThrows(BackupFileException.class, () -> receive(swapped));
        assertEquals(List.of(), received());

        receive(lines);

        assertEquals(List.of("backup", "backup.secrets"), received());
        var point = RestorePoint.read(laptop.resolve("backup"), RecoveryKeys.ofServer(server));
        assertEquals(RestorePoint.digest(config), point.digest());
        assertEquals(1, point.summary().keys());
    }

    @Test
    void serverThatCannotSealSendsTheReasonAndNoBackup() throws Exception {
        Files.delete(RecoveryKey.file(server));
        List<String> lines = send();

        var failure = assertThrows(IOException.class, () -> receive(lines));

        assertTrue(failure.getMessage().contains("recovery.key is missing"), failure::toString);
        assertEquals(List.of(), received());
    }

    /** The lines of a backup of several parts, without the keepalives. */
    private List<String> send() throws Exception {
        byte[] value = new byte[700_000];
        new Random(1).nextBytes(value);
        var sink = new Recorder(new ByteArrayOutputStream());
        try (var store = new InMemoryStore()) {
            store.commit(Transaction.put(Bytes.utf8("/a"), Bytes.wrap(value)));
            JsonStream.reply(stream -> BackupTransfer.send(config, store, stream))
                    .writer()
                    .writeTo(sink);
        }
        return sink.body().toString(UTF_8).lines().filter(line -> !line.isEmpty()).toList();
    }

    private void receive(List<String> lines) throws IOException {
        try (var data = NewFile.begin(laptop.resolve("backup"));
                var secrets = NewFile.begin(laptop.resolve("backup.secrets"))) {
            BackupTransfer.receive(
                    new Playback(200, new TreeMap<>(), new ArrayDeque<>(lines)), data, secrets);
        }
    }

    private List<String> received() throws IOException {
        try (var files = Files.list(laptop)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private record Recorder(ByteArrayOutputStream body) implements BodySink {
        @Override
        public void write(byte[] chunk) {
            body.writeBytes(chunk);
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

    private record Playback(int status, SortedMap<String, String> headers, ArrayDeque<String> lines)
            implements ApiStream {
        @Override
        public Optional<byte[]> nextLine() {
            return Optional.ofNullable(lines.poll()).map(line -> line.getBytes(UTF_8));
        }

        @Override
        public void close() {}
    }
}

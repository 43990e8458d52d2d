package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.RatisStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The failures of {@code store member}, and {@code store recover}. See also {@link SickApiIT}. */
@Timeout(120)
final class StoreMemberIT {
    private static final int EXIT_CONFIG = 78;
    private static final int EXIT_DAMAGED = 70;
    private static final Bytes KEY = Bytes.utf8("/a");

    @TempDir private Path folder;
    private final CommandRun command = new CommandRun();

    private void assertRuns(String... arguments) {
        assertEquals(0, command.run(arguments), command.err::toString);
    }

    private void assertPrinted(String regex) {
        assertTrue(
                command.out.toString().lines().anyMatch(line -> line.matches(regex)),
                command.out::toString);
    }

    private static String value(RatisStore store) {
        var found = (RangeOutcome.Found) store.range(RangeRequest.of(KEY));
        return found.entries().getFirst().value().toUtf8();
    }

    @Test
    void aTimeoutIsUnknown() throws IOException {
        Path cluster = folder.resolve("cluster");
        var config = TestCluster.of(cluster, 1).configuration("server-1");
        String file = "--config=" + cluster.resolve("server-1/server.yaml");
        try (var api = new ServerSocket()) {
            api.bind(config.apiBind().socketAddress());
            command.assertSaid(
                    1,
                    "nothing was changed, see `trireme status`",
                    "store",
                    "member",
                    file,
                    "remove",
                    "server-1",
                    "--timeout=200ms");
            assertEquals(1, command.run("status", file, "--timeout=200ms"));
            assertPrinted("server-1 .* unknown +unknown .*");
            assertPrinted("quorum unknown: .*");
        }
        assertEquals(1, command.run("status", file, "--timeout=60s"));
        assertPrinted("server-1 .* no +down .*");
        command.assertSaid(
                1, "no server could handle the request", "store", "member", file, "list");
    }

    @Test
    void aDryRunRefusesWhatCannotBe() throws IOException {
        Path cluster = folder.resolve("cluster");
        String dir = "--dir=" + cluster;
        try (var _ = TestCluster.of(cluster, 1).start()) {
            command.assertSaid(
                    EXIT_CONFIG, "there is no member x", "store", "member", dir, "remove", "x");
            command.assertSaid(
                    EXIT_CONFIG,
                    "server-1 is the last voting member",
                    "store",
                    "member",
                    dir,
                    "remove",
                    "server-1",
                    "--dry-run");
            command.assertSaid(
                    EXIT_CONFIG,
                    "server-1 is already a voting member",
                    "store",
                    "member",
                    dir,
                    "promote",
                    "server-1",
                    "--dry-run");
        }
    }

    @Test
    void serverWithoutAQuorumDoesNotJudgeAChangeByItsOwnList() throws IOException {
        Path cluster = folder.resolve("cluster");
        try (var servers = TestCluster.of(cluster, 3)) {
            servers.open("server-1");
            command.assertSaid(
                    1,
                    "nothing was changed",
                    "store",
                    "member",
                    "--config=" + servers.configurationFile("server-1"),
                    "add",
                    "server-2",
                    "--peer=127.0.0.1:1",
                    "--dry-run");
        }
    }

    @Test
    void aNewClusterIsMadeOfOneDataFolder() throws IOException {
        Path old = folder.resolve("old");
        Path data = old.resolve("server-1/data");
        Path fresh = folder.resolve("fresh");
        String[] recover = {
            "store",
            "recover",
            data.toString(),
            "--dir=" + fresh,
            "--servers=1",
            "--nodes=0",
            "--port=0"
        };
        try (var members = TestCluster.of(old, 1)) {
            members.openStore("server-1").commit(Transaction.put(KEY, Bytes.utf8("1")));
            command.assertSaid(EXIT_DAMAGED, "a server runs on it", recover);
        }
        assertRuns("store", "recover", data.toString(), "--dir=" + fresh, "--dry-run");
        assertPrinted("  log        ends with entry \\d+ of term \\d+");
        assertPrinted("  in         " + old.resolve("server-1"));
        assertPrinted("Writes that this member did not receive are lost.*");
        assertFalse(Files.exists(fresh));

        Path file = folder.resolve("backup");
        assertRuns("store", "recover", data.toString(), "--backup=" + file, "--work=" + folder);
        assertPrinted("  in         " + folder);
        assertPrinted("Recovered; the last \\d+ entries of the log were not in the state yet\\.");
        assertPrinted("  keys       1");
        assertTrue(Files.exists(file));
        command.assertSaid(
                EXIT_CONFIG,
                "all servers of a cluster must be restored from the same file",
                "store",
                "recover",
                data.toString(),
                "--config=any");
        assertRuns(recover);
        try (var members = TestCluster.of(fresh, 1)) {
            assertEquals("1", value(members.openStore("server-1")));
        }
        command.assertSaid(EXIT_CONFIG, fresh + " is not empty", recover);
        try (Stream<Path> files = Files.list(data.resolve("state"))) {
            Path table =
                    files.filter(one -> one.toString().endsWith(".sst")).findAny().orElseThrow();
            Files.writeString(table, "torn");
        }
        command.assertSaid(
                EXIT_DAMAGED,
                "is damaged",
                "store",
                "recover",
                data.toString(),
                "--backup=" + folder.resolve("other"),
                "--dry-run");
        Files.delete(data.resolve("member"));
        command.assertSaid(
                EXIT_DAMAGED,
                "not a store's data directory",
                "store",
                "recover",
                data.toString(),
                "--backup=" + folder.resolve("other"));
        try (Stream<Path> left = Files.list(old.resolve("server-1"))) {
            assertEquals(2, left.count());
        }
    }
}

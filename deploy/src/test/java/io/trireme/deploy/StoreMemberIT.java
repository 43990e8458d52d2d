package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.PrivateFolder;
import io.trireme.machine.cluster.LocalCluster;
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
import java.time.Duration;
import java.util.stream.Stream;

/**
 * {@code store member}, {@code store move-leader} and {@code store recover}, with members in this
 * process.
 */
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
    void aServerThatLostItsDataIsReplaced() throws IOException {
        Path cluster = folder.resolve("cluster");
        String dir = "--dir=" + cluster;
        try (var members = LocalMembers.of(cluster, 3)) {
            RatisStore first = members.open("server-1");
            members.open("server-2");
            members.open("server-3");
            first.commit(Transaction.put(KEY, Bytes.utf8("1")));
            assertRuns("store", "member", "list", dir);
            assertPrinted("server-3 .* 127\\.0\\.0\\.1:\\d+ .* voter");

            assertRuns("store", "member", dir, "remove", "server-3", "--dry-run");
            assertPrinted("Voting members: 2, quorum: 2 .previously 3 and 2..");
            assertPrinted("server-3 would be removed .*");
            assertEquals(3, first.members().all().size());
            members.close("server-3");
            command.assertSaid(
                    1,
                    "would not form a quorum after this change; nothing was changed",
                    "store",
                    "member",
                    dir,
                    "remove",
                    "server-2",
                    "--dry-run");
            command.assertSaid(
                    1,
                    "would not form a quorum after this change; nothing was changed",
                    "store",
                    "member",
                    dir,
                    "remove",
                    "server-2");
            assertFalse(
                    command.out.toString().contains("server-2 was removed"), command.out::toString);
            PrivateFolder.delete(cluster.resolve("server-3/data"));
            assertRuns("store", "member", dir, "remove", "server-3");
            assertEquals(2, first.members().all().size());

            command.assertSaid(
                    1,
                    "failed: no server is waiting to join at 127.0.0.1:",
                    "store",
                    "member",
                    dir,
                    "add",
                    "server-3");
            RatisStore fresh = members.open("server-3", "--join=true");
            assertRuns("store", "member", dir, "add", "server-3", "--dry-run", "-o", "json");
            assertPrinted(" *\"learner\" : true");
            assertEquals(2, first.members().all().size());
            assertRuns("store", "member", dir, "add", "server-3");
            assertPrinted("server-3 .* https://127\\.0\\.0\\.1:\\d+ .* learner");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> command.run("store", "member", dir, "promote", "server-3") == 0);
            assertEquals("1", value(fresh));
            command.assertSaid(
                    EXIT_CONFIG, "x is not a member", "store", "member", dir, "remove", "x");
        }
    }

    @Test
    void aTimeoutIsUnknown() throws IOException {
        Path cluster = folder.resolve("cluster");
        var config = LocalCluster.forThisProcess(cluster, 1).configuration("server-1");
        String file = "--config=" + cluster.resolve("server-1/server.yaml");
        try (var etcd = new ServerSocket();
                var api = new ServerSocket()) {
            etcd.bind(config.etcd().orElseThrow().bind().socketAddress());
            api.bind(config.apiBind().socketAddress());
            command.assertSaid(
                    1,
                    "the state of the cluster is unknown",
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
        command.assertSaid(1, "no server is running", "store", "member", file, "list");
    }

    @Test
    void aServerGetsAnotherAddress() throws IOException {
        Path cluster = folder.resolve("cluster");
        String dir = "--dir=" + cluster;
        try (var members = LocalMembers.of(cluster, 3)) {
            RatisStore first = members.open("server-1");
            members.open("server-2");
            members.open("server-3");
            first.commit(Transaction.put(KEY, Bytes.utf8("1")));
            members.close("server-3");
            var before = first.members().all();

            assertRuns(
                    "store",
                    "member",
                    dir,
                    "update",
                    "server-3",
                    "--peer=127.0.0.1:1",
                    "--dry-run");
            assertEquals(before, first.members().all());

            assertRuns("store", "member", dir, "update", "server-3", "--peer=127.0.0.1:1");
            assertPrinted("server-3 .* 127\\.0\\.0\\.1:1 .* voter");
        }
    }

    @Test
    void aDryRunRefusesWhatCannotBe() throws IOException {
        Path cluster = folder.resolve("cluster");
        String dir = "--dir=" + cluster;
        try (var members = LocalMembers.of(cluster, 1)) {
            members.open("server-1").commit(Transaction.put(KEY, Bytes.utf8("1")));
            command.assertSaid(
                    EXIT_CONFIG,
                    "there is no other voting member",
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
    void leadershipIsHandedToTheNamedServer() throws IOException {
        Path cluster = folder.resolve("cluster");
        String dir = "--dir=" + cluster;
        try (var members = LocalMembers.of(cluster, 3)) {
            RatisStore first = members.open("server-1");
            members.open("server-2");
            members.open("server-3");
            first.commit(Transaction.put(KEY, Bytes.utf8("1")));
            String leader = first.status().leader().orElseThrow();
            String successor = leader.equals("server-3") ? "server-2" : "server-3";

            assertRuns("store", "move-leader", dir, "--dry-run");
            assertPrinted(leader + " will transfer Raft leadership to server-.*");
            assertEquals(leader, first.status().leader().orElseThrow());
            assertRuns("store", "move-leader", dir, successor);
            assertPrinted(successor + " is the Raft leader\\.");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> first.status().leader().filter(successor::equals).isPresent());
            assertRuns("store", "move-leader", dir, successor);
            assertPrinted(successor + " is already the Raft leader\\.");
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
        try (var members = LocalMembers.of(old, 1)) {
            members.open("server-1").commit(Transaction.put(KEY, Bytes.utf8("1")));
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
        try (var members = LocalMembers.of(fresh, 1)) {
            assertEquals("1", value(members.open("server-1")));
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

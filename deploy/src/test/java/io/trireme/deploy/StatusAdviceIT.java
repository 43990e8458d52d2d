package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CertificateRenewal;
import io.trireme.server.Server;
import io.trireme.store.Bytes;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The remedy that {@code status} names for a server without its disk or its address. */
@Timeout(300)
final class StatusAdviceIT {
    @TempDir private Path directory;

    private Path file(int server) {
        return directory.resolve("server-" + server).resolve("server.yaml");
    }

    private ServerConfig config(int server) {
        return ServerConfig.load(file(server), List.of());
    }

    private String status(int server, String option) {
        var command = new CommandRun();
        assertEquals(
                1,
                command.run("status", "--config=" + file(server), option),
                command.err::toString);
        return command.out.toString();
    }

    private void recordEarlierRun(int server) throws IOException {
        ServerConfig config = config(server);
        Files.writeString(config.pkiDir().resolve(config.name() + "-founded"), config.clusterId());
    }

    /** With {@code --config}, the command expects the same API port on all servers. */
    private void giveEachServerItsOwnHost(int servers) throws IOException {
        for (int server = 2; server <= servers; server++) {
            move(server, "127.0.0." + server, IntStream.rangeClosed(1, servers).toArray());
        }
    }

    /** Edits a server's addresses in the configurations of the given servers. */
    private void move(int server, String host, int... configurations) throws IOException {
        ServerConfig before = config(server);
        String api = host + ":" + config(1).apiBind().port();
        for (int other : configurations) {
            Files.writeString(
                    file(other),
                    Files.readString(file(other))
                            .replace(
                                    before.raftBind().toString(),
                                    host + ":" + before.raftBind().port())
                            .replace(before.apiBind().toString(), api));
        }
        for (var renewal : CertificateRenewal.of(before)) {
            renewal.renew(List.of(host), Instant.now());
        }
    }

    private static void awaitWrite(Store store) {
        patiently()
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(
                        () -> store.commit(Transaction.put(Bytes.utf8("/key"), Bytes.EMPTY)));
    }

    private Server open(int server) throws IOException {
        return Server.open(config(server), InstantSource.system(), new SecureRandom());
    }

    private void awaitStatus(int server, Predicate<String> expected) {
        patiently()
                .until(
                        () -> {
                            var command = new CommandRun();
                            var _ = command.run("status", "--config=" + file(server));
                            return command.out.toString();
                        },
                        expected);
    }

    private static void assertOnlyRemedy(String remedy, String status) {
        assertTrue(status.lines().skip(2).findFirst().orElseThrow().contains(remedy), status);
        assertTrue(status.matches("(?s)(Unavailable|Unknown): .*"), status);
        assertFalse(status.contains("--timeout") || status.contains("--restore"), status);
    }

    @Test
    void onlyServerIsToldToStartOrToMountItsDisk() throws IOException {
        var _ = TestCluster.of(directory, 1);
        String stopped = status(1, "--timeout=60s");
        assertTrue(stopped.contains("\nStart server-1 if you can."), stopped);
        assertTrue(stopped.contains("/docs/runbooks/status.md#server-down\n"), stopped);

        recordEarlierRun(1);

        assertOnlyRemedy("mount its disk", status(1, "--timeout=60s"));
        assertTrue(status(1, "-o=json").contains("mount its disk"));
    }

    @Test
    void waitingServerIsToBeAddedAndNotPromoted() throws IOException {
        var _ = TestCluster.of(directory, 3);
        giveEachServerItsOwnHost(3);
        ServerConfig waiting = ServerConfig.load(file(3), List.of("--join=true"));

        try (var _ = Server.open(waiting, InstantSource.system(), new SecureRandom())) {
            String add = "trireme store member add server-3 --peer " + waiting.raftBind();
            awaitStatus(3, status -> status.contains(add));
            String status = status(3, "-o=json");
            assertTrue(status.contains("not-a-member"), status);
            assertFalse(status.contains("promote"), status);
        }
    }

    @Test
    void lostAddressIsReportedOnlyOnTheServersMachine() throws IOException {
        var _ = TestCluster.of(directory, 1);
        Files.writeString(
                file(1),
                Files.readString(file(1))
                        .replace(config(1).raftBind().toString(), "203.0.113.9:2380"));
        // The command asks only api-bind, where this socket never responds.
        try (var silent = new ServerSocket()) {
            silent.bind(config(1).apiBind().socketAddress());
            String elsewhere = status(1, "--timeout=1s");
            assertTrue(
                    elsewhere.contains("status --timeout 60s")
                            && !elsewhere.contains("set-address"),
                    elsewhere);

            Files.createDirectories(config(1).dataDir());

            assertOnlyRemedy("trireme set-address", status(1, "--timeout=1s"));
        }
    }

    @Test
    void serverAtAnAddressThatTheClusterLacksIsToldToRecordIt() throws IOException {
        try (var members = TestCluster.of(directory, 3)) {
            giveEachServerItsOwnHost(3);
            Stream.of("server-1", "server-2", "server-3")
                    .map(members::openStore)
                    .toList()
                    .forEach(StatusAdviceIT::awaitWrite);
        }
        move(3, "127.0.0.4", 3);

        try (var _ = open(1);
                var _ = open(2)) {
            awaitStatus(1, status -> status.startsWith("Degraded"));
            try (var _ = open(3)) {
                awaitStatus(3, status -> status.contains("trireme set-address 127.0.0.4"));

                var command = new CommandRun();
                assertEquals(
                        0,
                        command.run("set-address", "127.0.0.4", "--config=" + file(3)),
                        command.err::toString);

                awaitStatus(3, status -> status.startsWith("Healthy"));
            }
        }
    }

    @Test
    void serverThatRespondsWithoutItsDiskCountsAsLost() throws IOException {
        try (var members = TestCluster.of(directory, 2)) {
            giveEachServerItsOwnHost(2);
            var store = members.openStore("server-1");
            var _ = members.openStore("server-2");
            awaitWrite(store);
        }
        recordEarlierRun(1);
        recordEarlierRun(2);
        Files.move(config(2).dataDir(), directory.resolve("unmounted"));

        try (var _ = open(1);
                var _ = open(2)) {
            assertOnlyRemedy("mount its disk", status(2, "--timeout=60s"));
            String survivor = status(1, "--timeout=60s");
            assertTrue(
                    survivor.contains("no data on server-2;")
                            && survivor.contains("    trireme recover\n"),
                    survivor);
            var recover = new CommandRun();
            assertEquals(
                    0,
                    recover.run("recover", "--dry-run", "--config=" + file(1)),
                    recover.err::toString);
            recover.assertSaid(78, "has no store", "recover", "--dry-run", "--config=" + file(2));
        }
    }
}

package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.Issued;
import io.trireme.operations.address.Membership;
import io.trireme.store.Bytes;
import io.trireme.store.Members;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.RatisStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** {@code set-address}, with members in this process. */
@Timeout(180)
final class SetAddressIT {
    private static final String NEW = "127.0.0.2";

    @TempDir private Path directory;
    private final CommandRun command = new CommandRun();

    private Path file(String server) {
        return directory.resolve(server).resolve("server.yaml");
    }

    private ServerConfig config(String server) {
        return ServerConfig.load(file(server), List.of());
    }

    private void setAddress(String server, String host, String... options) {
        var arguments =
                Stream.concat(
                        Stream.of("set-address", host, "--config=" + file(server)),
                        Stream.of(options));
        assertEquals(0, command.run(arguments.toArray(String[]::new)), command.err::toString);
    }

    private static void awaitWrite(Store store) {
        patiently()
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(
                        () -> store.commit(Transaction.put(Bytes.utf8("/a"), Bytes.utf8("1"))));
    }

    @Test
    void runningLeaderAndStoppedFollowerMove() throws IOException {
        var names = List.of("server-1", "server-2", "server-3");
        try (var members = TestCluster.of(directory, 3)) {
            var stores = new TreeMap<String, RatisStore>();
            names.forEach(name -> stores.put(name, members.openStore(name)));
            stores.values().forEach(SetAddressIT::awaitWrite);
            String leader =
                    names.stream()
                            .filter(name ->
                                    stores.get(name).status().role() == StoreStatus.Role.LEADER)
                            .findFirst()
                            .orElseThrow();
            var others = names.stream().filter(name -> !name.equals(leader)).toList();

            setAddress(leader, NEW);
            members.close(leader);
            awaitWrite(members.openStore(leader));
            members.close(others.getFirst());
            setAddress(others.getFirst(), "127.0.0.3");
            setAddress(others.getFirst(), "127.0.0.3");
            awaitWrite(members.openStore(others.getFirst()));

            ServerConfig stale = config(others.getLast());
            assertEquals("127.0.0.1", stale.members().get(leader).host());
            assertEquals(config(leader).raftBind(), Membership.peers(stale).get(leader));
            assertEquals(NEW, Membership.etcdAddresses(stale).get(leader).host());
        }
    }

    @Test
    void onlyServerMovesWhileItIsStopped() throws Exception {
        try (var members = TestCluster.of(directory, 1)) {
            awaitWrite(members.openStore("server-1"));
            members.close("server-1");
            String before =
                    Files.readString(file("server-1")) + "max-txn-ops: 64 # not 127.0.0.1:80\n";
            Files.writeString(file("server-1"), before);
            Path agent =
                    Files.writeString(
                            directory.resolve("server-1/agent.env"),
                            "SERVERS=https://127.0.0.1:6443,https://127.0.0.11:6443\nOPTIONS=--node-ip=127.0.0.1\n");

            setAddress("server-1", NEW, "--dry-run");
            assertEquals(before, Files.readString(file("server-1")));
            assertFalse(Issued.read(config("server-1").apiCertificate()).covers(NEW));
            setAddress("server-1", NEW);

            assertEquals(
                    before.replace(": 127.0.0.1:", ": 127.0.0.2:"),
                    Files.readString(file("server-1")));
            assertEquals(
                    "SERVERS=https://127.0.0.2:6443,https://127.0.0.11:6443\nOPTIONS=--node-ip=127.0.0.2\n",
                    Files.readString(agent));
            assertTrue(
                    Issued.read(config("server-1").apiCertificate())
                            .names()
                            .containsAll(List.of(NEW, "10.0.0.1")));
            RatisStore store = members.openStore("server-1");
            awaitWrite(store);
            ServerConfig moved = config("server-1");
            try (var _ = Membership.startRecordingOwnAddress(moved, failingOnce(store.members()))) {
                patiently()
                        .until(
                                () -> store.members().all().getFirst().address(),
                                moved.raftBind().toString()::equals);
            }
            awaitWrite(store);
        }
    }

    private static Members failingOnce(Members real) {
        var failed = new AtomicBoolean();
        return Reflection.newProxy(
                Members.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("update") && !failed.getAndSet(true)) {
                        throw new StoreException.OutcomeUnknown("the change timed out", null);
                    }
                    return method.invoke(real, arguments);
                });
    }

    @Test
    void failedChangeLeavesTheConfigurationAlone() throws IOException {
        TestCluster.of(directory, 3);
        String option = "--config=" + file("server-1");
        String before = Files.readString(file("server-1"));

        command.assertSaid(78, "give no port", "set-address", NEW + ":2380", option);
        command.assertSaid(78, "cannot listen on 192.0.2.99", "set-address", "192.0.2.99", option);
        command.assertSaid(
                1, "no Raft leader confirmed", "set-address", NEW, option, "--timeout=1ms");
        Files.delete(directory.resolve("pki/raft-ca.key"));
        command.assertSaid(78, "raft-ca.key is not in", "set-address", "127.0.0.3", option);

        assertEquals(before, Files.readString(file("server-1")));
    }

    @Test
    void hostNameIsRejectedBeforeAnyChangeIfItWouldBecomeTheNodeIp() throws IOException {
        TestCluster.of(directory, 1);
        Files.writeString(directory.resolve("server-1/agent.env"), "OPTIONS=--node-ip=127.0.0.1\n");

        command.assertSaid(
                78,
                "must be an IP address",
                "set-address",
                "new.example",
                "--force",
                "--config=" + file("server-1"));

        assertFalse(Issued.read(config("server-1").apiCertificate()).covers("new.example"));
        assertEquals("127.0.0.1", config("server-1").raftBind().host());
    }
}

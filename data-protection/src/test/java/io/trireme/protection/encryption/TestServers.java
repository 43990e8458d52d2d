package io.trireme.protection.encryption;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.store.FixedMembers;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Bytes;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.Consistency;
import io.trireme.store.Members;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The encryption of three servers on one in-memory store, stepped by the test's thread. */
final class TestServers {
    static final List<String> NAMES = List.of("a", "b", "c");

    /** Ends a server between two of its calls to the store. */
    static final class KilledException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    final Store stored = new InMemoryStore();
    final Map<String, Encryption> running = new TreeMap<>();

    /** The revision up to which each server has erased its files. */
    final Map<String, Revision> erased = new TreeMap<>();

    String leader = "a";
    long revisionsSkipped;
    boolean diskFull;
    boolean storeFull;
    int eraseAttempts;

    /** Counts down before and after each change; the server that reaches zero is killed. */
    int killAt = -1;

    private final Path directory;

    TestServers(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        // As in any cluster that has run before.
        stored.commit(Transaction.put(Bytes.utf8("/other"), Bytes.EMPTY));
    }

    static Bytes key(String name) {
        return Bytes.utf8("/registry/core/secrets/default/" + name);
    }

    static Bytes secret(String name) {
        return Bytes.utf8(
                "{\"kind\":\"Secret\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"%s\"}}"
                        .formatted(name));
    }

    static Bytes value(Store store, Bytes key) {
        return ((RangeOutcome.Found) store.range(RangeRequest.of(key)))
                .entries()
                .getFirst()
                .value();
    }

    Path keyFile(String name) {
        return EncryptionKey.file(directory.resolve(name));
    }

    TestServers withKey(EncryptionKey key) throws IOException {
        for (String name : NAMES) {
            EncryptionKey.addAll(keyFile(name), List.of(key));
        }
        return this;
    }

    Encryption start(String name, String... settings) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve(name + ".yaml"),
                        """
                        name: %1$s
                        cluster-id: test
                        data-dir: %2$s/data
                        pki-dir: %2$s
                        members: {%1$s: "127.0.0.1:2380"}
                        api-bind: 127.0.0.1:6443
                        """
                                .formatted(name, directory.resolve(name)));
        var server = new Encryption(ServerConfig.load(file, List.of(settings)), new Member(name));
        running.put(name, server);
        return server;
    }

    TestServers startAll(String... settings) throws IOException, InterruptedException {
        for (String name : NAMES) {
            start(name, settings);
        }
        settle();
        return this;
    }

    /** Steps until nothing is left to do. A killed server restarts, and loses its leadership. */
    void settle() throws IOException, InterruptedException {
        for (int idle = 0; idle < 3; idle++) {
            for (String name : List.copyOf(running.keySet())) {
                try {
                    if (running.get(name).step()) {
                        idle = -1;
                    }
                } catch (KilledException _) {
                    idle = -1;
                    leader = leader.equals(name) ? "b" : leader;
                    start(name);
                }
            }
        }
    }

    Store store(String name) {
        return running.get(name).store();
    }

    SecretsStatus status() {
        return running.get(leader).status(Consistency.LINEARIZABLE);
    }

    private <T> T change(Supplier<T> call) {
        if (killAt-- == 0) {
            throw new KilledException();
        }
        T result = call.get();
        if (killAt-- == 0) {
            throw new KilledException();
        }
        return result;
    }

    private final class Member extends ForwardingStore {
        private final String name;

        Member(String name) {
            super(stored);
            this.name = name;
        }

        @Override
        public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
            if (storeFull && transaction.mayPut()) {
                throw new StoreException.NoSpace();
            }
            return change(() -> super.commit(transaction, space));
        }

        @Override
        public CompactionOutcome compact(Revision floor) {
            return change(() -> super.compact(floor));
        }

        @Override
        public void erase(Revision floor) {
            eraseAttempts++;
            if (diskFull) {
                throw new StoreException.Unavailable("cannot erase yet: the disk is full");
            }
            var _ = compact(floor);
            erased.put(name, floor);
        }

        @Override
        public StoreStatus status() {
            StoreStatus all = super.status();
            return new StoreStatus(
                    name,
                    name.equals(leader) ? StoreStatus.Role.LEADER : StoreStatus.Role.FOLLOWER,
                    all.term(),
                    Optional.of(leader),
                    all.lastContact(),
                    all.appliedIndex(),
                    all.lag(),
                    new Revision(all.revision().value() + revisionsSkipped),
                    all.compactionFloor(),
                    all.sizeBytes(),
                    all.fault(),
                    all.peers());
        }

        @Override
        public Members members() {
            return new FixedMembers(
                    NAMES.stream()
                            .map(id ->
                                    new Members.Member(id, id + ":2380", Optional.empty(), false))
                            .toList());
        }
    }
}

package io.trireme.protection.backup;

import com.google.common.hash.Hashing;

import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.store.Backup;
import io.trireme.store.Bytes;
import io.trireme.store.LeaseId;
import io.trireme.store.Transaction;
import io.trireme.store.auth.AuthChange;
import io.trireme.store.auth.Caller;
import io.trireme.store.auth.Permission;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.memory.InMemoryStore;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A backup's two files. The inputs lack the checksum and the encryption. */
final class BackupParserFuzzTest implements FuzzSuite {
    private final RecoveryKey key = RecoveryKey.generate();

    @Override
    public List<FuzzTarget> targets(Path directory) throws IOException {
        Path file = directory.resolve("backup");
        var secrets =
                new SealedSecrets(
                        "cluster",
                        new TreeMap<>(Map.of(RecoveryKey.FILE_NAME, key.text())),
                        new TreeMap<>(Map.of("a", "b")),
                        Optional.of(new ConfiguredFiles(new TreeMap<>(), new TreeMap<>())),
                        List.of("name"),
                        List.of(key.id()));
        return List.of(
                new FuzzTarget(
                        "backup",
                        List.of(records()),
                        input -> BackupReader.verify(Files.write(file, withChecksum(input))),
                        BackupFileException.class::isInstance),
                new FuzzTarget(
                        "backup-secrets",
                        List.of(JsonMapper.shared().writeValueAsBytes(secrets)),
                        input ->
                                SealedSecrets.read(
                                                Files.write(file, SealedSecrets.seal(key, input)),
                                                RecoveryKeys.of(key))
                                        .findRecoveryKey(),
                        ConfigException.class::isInstance));
    }

    private static byte[] records() throws IOException {
        try (var store = new InMemoryStore()) {
            Bytes name = Bytes.utf8("a");
            store.leases().grant(new LeaseId(1), 600);
            store.commit(Transaction.put(name, name));
            store.commit(Transaction.put(Bytes.utf8("b"), name));
            for (AuthChange change :
                    List.of(
                            new AuthChange.AddUser("user", Optional.of(name)),
                            new AuthChange.AddRole("role"),
                            new AuthChange.GrantRole("user", "role"),
                            new AuthChange.GrantPermission(
                                    "role",
                                    new Permission(Permission.Kind.READ, name, Bytes.EMPTY)))) {
                store.auth().as(new Caller.Operator()).change(change);
            }
            try (Backup backup = store.backup()) {
                return backup.content().readNBytes((int) backup.sizeBytes() - 32);
            }
        }
    }

    /** Pads to whole sectors, and appends the SHA-256. */
    private static byte[] withChecksum(byte[] records) {
        byte[] padded = Arrays.copyOf(records, Math.ceilDiv(records.length, 512) * 512);
        return ByteBuffer.allocate(padded.length + 32)
                .put(padded)
                .put(Hashing.sha256().hashBytes(padded).asBytes())
                .array();
    }
}

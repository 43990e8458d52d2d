package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntFunction;

final class HeartbeatsTest {
    private static final String LEASE = "/registry/coordination.k8s.io/leases/kube-node-lease/n";

    @TempDir Path directory;

    /** Writes three versions of an object, and returns how many of them the archive has. */
    private int archived(String key, IntFunction<String> version, String... settings)
            throws IOException, InterruptedException {
        try (var server = new TestArchive(directory, settings)) {
            if (settings.length > 0) {
                server.encryption.start();
                TestArchive.await(
                        () -> server.isStored("/trireme/encryption/keyring", "CLEAN|ERASING"));
            }
            server.start();
            for (int i = 0; i < 3; i++) {
                server.encryption
                        .store()
                        .commit(Transaction.put(Bytes.utf8(key), Bytes.utf8(version.apply(i))));
            }
            assertEquals(
                    settings.length > 0,
                    server.stored(KeyRange.single(Bytes.utf8(key)), Revision.ZERO)
                            .getFirst()
                            .value()
                            .toUtf8()
                            .startsWith("k8s:enc:"));
            return server.values(key).size();
        }
    }

    /** The third renewal declares and guards another pod. */
    private static String fencingLease(int renewal) {
        var lease =
                new LeaseBuilder()
                        .withNewMetadata()
                        .endMetadata()
                        .withNewSpec()
                        .withRenewTime(Instant.ofEpochSecond(renewal).atZone(ZoneOffset.UTC))
                        .endSpec()
                        .build();
        var pods = new TreeSet<>(List.of("pod-" + renewal / 2));
        new FenceDeclaration(Duration.ofSeconds(9), pods, new TreeSet<>(), pods).writeTo(lease);
        return ObjectCodec.toTree(lease).toString();
    }

    @Test
    void renewalOfAFenceIsLeftOut() throws IOException, InterruptedException {
        assertEquals(2, archived(LEASE, HeartbeatsTest::fencingLease));
    }

    @Test
    void encryptedRenewalIsLeftOut() throws IOException, InterruptedException {
        Path providers =
                Files.writeString(
                        directory.resolve("providers.yaml"),
                        """
                        apiVersion: apiserver.config.k8s.io/v1
                        kind: EncryptionConfiguration
                        resources:
                        - resources: ["*.*"]
                          providers:
                          - aesgcm: {keys: [{name: one, secret: "%s="}]}
                        """
                                .formatted("A".repeat(43)));
        EncryptionKey.addAll(
                EncryptionKey.file(Files.createDirectories(directory.resolve("pki"))),
                List.of(EncryptionKey.generate()));
        assertEquals(
                2,
                archived(
                        LEASE,
                        HeartbeatsTest::fencingLease,
                        "--encryption-provider-config=" + providers));
    }

    @Test
    void unchangedStatusOfANodeIsLeftOutButALabelIsNot() throws IOException, InterruptedException {
        IntFunction<String> node =
                i ->
                        """
                        {"metadata":{"labels":{"time":"%2$d"},"managedFields":[{"time":"%1$d"}]},
                        "status":{"conditions":[{"type":"Ready","lastHeartbeatTime":"%1$d"}]}}\
                        """
                                .formatted(i, i / 2);
        assertEquals(2, archived("/registry/core/nodes/n", node));
    }

    @Test
    void renewalOfAnElectionOnEndpointsIsLeftOut() throws IOException, InterruptedException {
        IntFunction<String> endpoints =
                i ->
                        """
                        {"metadata":{"annotations":{"control-plane.alpha.kubernetes.io/leader":
                        "{\\"renewTime\\":\\"%d\\",\\"holderIdentity\\":\\"%d\\"}"}}}\
                        """
                                .formatted(i, i / 2);
        assertEquals(2, archived("/registry/core/endpoints/default/e", endpoints));
    }
}

package io.trireme.deploy.training;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.ClusterPki;
import io.trireme.config.store.StoreSettings;
import io.trireme.deploy.TestCluster;
import io.trireme.store.etcd.EtcdTls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A build only warns if its training load fails, so no other test would notice. */
final class TrainingLoadIT {
    @Test
    void aServerAcceptsEveryRequestAndARejectedOneEndsTheRun(@TempDir Path directory)
            throws Exception {
        try (var server = TestCluster.started(directory, 1)) {
            var transport = server.transport();
            var totals = TrainingLoad.run(transport, Duration.ZERO);
            assertTrue(totals.requests() > 0 && totals.watchEvents() > 0, totals::toString);

            var again =
                    assertThrows(
                            IOException.class, () -> TrainingLoad.run(transport, Duration.ZERO));
            assertTrue(again.getMessage().contains("/deployments returned 409"), again::getMessage);
        }
    }

    @Test
    void theStoreAcceptsItsLoadsAndTheExtraMembersLeaveTheServerAlone(@TempDir Path directory)
            throws Exception {
        try (var server = TestCluster.started(directory, 1)) {
            var etcd = server.files().layout().servers().getFirst().etcd().orElseThrow();
            var files = ClusterPki.etcdClient(server.files().pkiFolder());
            var tls = new EtcdTls(files.ca(), files.certificate(), files.key());

            long replicated =
                    StoreTraining.replicate(
                            StoreSettings.of(server.configuration(TestCluster.FIRST)),
                            Duration.ZERO);

            assertEquals(
                    replicated, StoreTraining.callEtcd(etcd.socketAddress(), tls, Duration.ZERO));
            assertTrue(replicated > 1);
        }
    }
}

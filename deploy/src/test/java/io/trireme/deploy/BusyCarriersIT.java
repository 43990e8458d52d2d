package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.store.StoreSettings;
import io.trireme.server.Server;
import io.trireme.store.Bytes;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.RatisStore;

import jdk.management.VirtualThreadSchedulerMXBean;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;

/** The work that must continue while no virtual thread can run. */
@Isolated
@Timeout(300)
final class BusyCarriersIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final int carriers =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                    .getParallelism();
    private final CountDownLatch held = new CountDownLatch(carriers);
    private volatile boolean released;

    @TempDir private Path directory;

    @Test
    void platformThreadWritesWhileTheSenderOfAnEntryHasNoCarrier() throws Exception {
        var cluster = TestCluster.of(directory, 1);
        var config = cluster.configuration(FIRST);
        var put = Transaction.put(Bytes.utf8("key"), Bytes.utf8("value"));
        try (var store = RatisStore.open(StoreSettings.of(config), new MetricRegistry())) {
            patiently()
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .untilAsserted(() -> store.commit(put));
            var before = store.currentRevision();
            // The last carrier is taken as soon as this write waits for its entry.
            var stuck =
                    new FutureTask<>(() -> {
                        hold(1);
                        return store.commit(put);
                    });
            try {
                hold(carriers - 1);
                patiently().until(() -> held.getCount() == 1);
                Thread.startVirtualThread(stuck);
                held.await();

                store.commit(put);

                assertTrue(store.currentRevision().isAfter(before));
            } finally {
                released = true;
            }
            stuck.get();
        }
    }

    @Test
    void serverStaysReadyAndRenewsItsLease() throws Exception {
        var cluster = TestCluster.of(directory, 1);
        var config = cluster.configuration(FIRST);
        var admin = cluster.files().admin();
        var http =
                HttpTransportConfig.of(
                        List.of(URI.create("https://" + config.ownApi())),
                        TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key()));
        try (var server = cluster.open(FIRST);
                var api = HttpTransport.oneOfMany(http, LIMIT)) {
            var account = ApiCall.get("/api/v1/namespaces/default/serviceaccounts/default");
            patiently()
                    .ignoreException(ApiUnreachableException.class)
                    .until(() -> api.call(account).success());
            server.ready().get();
            awaitRenewal(server);
            try {
                hold(carriers);
                held.await();

                assertEquals(200, api.call(ApiCall.get("/readyz")).status());
                awaitRenewal(server);
            } finally {
                released = true;
            }
        }
    }

    private static void awaitRenewal(Server server) {
        var since = Instant.now();
        var leases = new ApiClient(server.dryRuns()).resource(Lease.class);
        patiently()
                .until(() ->
                        leases.require("kube-system", "kube-controller-manager")
                                .getSpec()
                                .getRenewTime()
                                .toInstant()
                                .isAfter(since));
    }

    private void hold(int count) {
        for (int i = 0; i < count; i++) {
            Thread.startVirtualThread(this::spin);
        }
    }

    private void spin() {
        held.countDown();
        while (!released) {
            Thread.onSpinWait();
        }
    }
}

package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.eventually;
import static io.trireme.deploy.TestCluster.patiently;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.JoinObjects;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The address in cluster-info, with one server in this process. */
final class ClusterInfoAddressIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Test
    void addressFollowsTheServerUnlessAnOperatorHasChangedIt(@TempDir Path directory)
            throws Exception {
        var cluster = TestCluster.of(directory, 1);
        ServerConfig config = cluster.configuration("server-1");
        try (var _ = cluster.open(FIRST);
                var admin = connect(config)) {
            // As after a restore of an earlier release's data.
            JoinObjects.ensure(admin.api(), new HostPort("lost.invalid", 6443), config.clientCa());
            awaitAddress(admin, config.apiAdvertise().toString());
        }

        String moved = "localhost:" + config.apiBind().port();
        try (var _ = cluster.open(FIRST, "--api-advertise=" + moved);
                var admin = connect(config)) {
            awaitAddress(admin, moved);

            String edited = kubeconfig(admin).replace(moved, "balancer.invalid:443");
            var _ =
                    admin.api()
                            .resource(ConfigMap.class)
                            .patch(
                                    new ObjectKey("kube-public", "cluster-info"),
                                    PatchType.MERGE,
                                    Map.of("data", Map.of("kubeconfig", edited)));
            await().during(Duration.ofSeconds(4))
                    .atMost(LIMIT)
                    .until(() -> kubeconfig(admin).equals(edited));
        }
    }

    private static JoinClient connect(ServerConfig config) throws IOException {
        var admin = JoinClient.asAdmin(List.of(JoinClient.url(config.apiBind())), config.pkiDir());
        eventually().untilAsserted(admin::requireReady);
        return admin;
    }

    private static void awaitAddress(JoinClient admin, String address) {
        patiently().until(() -> kubeconfig(admin).contains("https://" + address));
    }

    private static String kubeconfig(JoinClient admin) throws InterruptedException {
        return admin.api()
                .resource(ConfigMap.class)
                .require("kube-public", "cluster-info")
                .getData()
                .get("kubeconfig");
    }
}

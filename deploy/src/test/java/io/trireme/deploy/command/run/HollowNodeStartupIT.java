package io.trireme.deploy.command.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.pki.ClusterPki;
import io.trireme.deploy.TestCluster;
import io.trireme.node.hollow.HollowNode;
import io.trireme.node.hollow.HollowNodeConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

final class HollowNodeStartupIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void nodeMayListItsPeersAndOpensAllWatches(@TempDir Path directory) throws Exception {
        try (var plane = TestCluster.started(directory, 1)) {
            var files =
                    ClusterPki.openOrCreate(plane.ca().getParent(), Instant.now()).issueNode("n");
            var tls = TlsContexts.mutual(files.ca(), files.certificate(), files.key());
            try (var transport =
                    new HttpTransport(HttpTransportConfig.of(List.of(plane.address()), tls))) {
                start(new ApiClient(transport));
            }
        }
    }

    private static void start(ApiClient client) throws InterruptedException {
        var startup = new HollowNodeStartup();
        try (var node =
                HollowNode.open(
                        HollowNodeConfig.of("n", 0),
                        client,
                        InstantSource.system(),
                        new SecureRandom(),
                        new MetricRegistry())) {
            startup.add("n", node, client);

            try (var watches = startup.openAgentWatches().getFirst()) {
                assertTrue(node.awaitRegistered(LIMIT));
                assertTrue(watches.awaitOpen(LIMIT));
                assertEquals(
                        1, client.resource(Node.class).list("", ListOptions.ALL).items().size());
            }
        }
    }
}

package io.trireme.chaostests.clients;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.Fence;
import io.trireme.client.ResourceClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.election.ElectionConfig;
import io.trireme.election.LeaderElector;
import io.trireme.election.LeadershipListener;

import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A program that leads and writes one ConfigMap after another, and does not care to hear that its
 * term is over. It says of each what became of it, {@code written} or {@code refused}, and ends
 * when so many were refused.
 */
final class StubbornLeader {
    static final int REFUSALS = 10;
    static final String LABEL = "stubborn";

    private StubbornLeader() {}

    /**
     * @param arguments server, CA, certificate, key, namespace
     */
    public static void main(String[] arguments) throws Exception {
        var tls =
                TlsContexts.mutual(
                        Path.of(arguments[1]), Path.of(arguments[2]), Path.of(arguments[3]));
        var servers = List.of(URI.create(arguments[0]));
        var term = new CompletableFuture<Fence>();
        try (var transport = new HttpTransport(HttpTransportConfig.of(servers, tls))) {
            var client = new ApiClient(transport);
            var _ = stand(client, arguments[4], "stubborn", listener(term));
            var maps = client.withFence(term.get()).resource(ConfigMap.class);
            int refused = 0;
            for (int i = 0; refused < REFUSALS; i++) {
                refused += write(maps, arguments[4], i) ? 0 : 1;
            }
        }
        // The elector goes on, as its process would.
        System.exit(0);
    }

    /** Uses the default lease: on a busy machine, a cold JVM cannot renew a shorter one in time. */
    static LeaderElector stand(
            ApiClient client, String namespace, String name, LeadershipListener listener) {
        var config = ElectionConfig.of(namespace, "stubborn", name);
        return LeaderElector.open(
                config,
                client,
                InstantSource.system(),
                new SecureRandom(),
                new MetricRegistry(),
                listener);
    }

    static LeadershipListener listener(CompletableFuture<Fence> term) {
        return new LeadershipListener() {
            @Override
            public void started(Fence fence) {
                term.complete(fence);
            }

            @Override
            public void stopped() {
                // Deaf on purpose.
            }
        };
    }

    /** Returns false if it was refused. */
    private static boolean write(ResourceClient<ConfigMap> maps, String namespace, int number)
            throws InterruptedException {
        var map =
                new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName("late-" + number)
                        .withLabels(Map.of(LABEL, "true"))
                        .endMetadata()
                        .build();
        try {
            maps.create(map);
            System.out.println("written " + number);
        } catch (ApiClientException e) {
            if (!e.isConflict()) {
                throw e;
            }
            System.out.println("refused " + number);
            return false;
        } catch (ApiUnreachableException e) {
            // A connection that did not outlive the pause; the next write opens another.
            System.out.println("unknown " + number + ": " + e.getMessage());
        }
        return true;
    }
}

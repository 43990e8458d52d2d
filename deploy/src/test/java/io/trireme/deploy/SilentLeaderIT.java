package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiClient;
import io.trireme.client.ResourceClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.ServerConfig;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.election.Leadership;
import io.trireme.election.TakeoverCause;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Three servers in this process. The others reach server-1's store member through a forwarder. */
@Isolated
@Tag("elections")
final class SilentLeaderIT {
    private static final String NAMESPACE = ControllerManagerConfig.LEASE_NAMESPACE;
    private static final String LEASE = ControllerManagerConfig.LEASE_NAME;

    @TempDir private Path directory;
    private TestCluster cluster;
    private TcpForwarder link;

    @AfterEach
    void stop() throws IOException {
        try (var forwarder = link;
                var _ = cluster) {
            // A server that is cut off takes long to stop.
            forwarder.resume();
        }
    }

    @Test
    void standbyTakesTheLeaseOfASilentServerBeforeItExpires() throws Exception {
        cluster = TestCluster.of(directory, 3);
        ServerConfig first = cluster.configuration(FIRST);
        link = new TcpForwarder(URI.create("tcp://" + first.raftBind()));
        var admin = cluster.files().admin();
        var api = URI.create("https://" + cluster.configuration("server-2").apiForClients());
        var tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
        try (var transport = new HttpTransport(HttpTransportConfig.of(List.of(api), tls))) {
            var leases = new ApiClient(transport).resource(Lease.class);
            for (String name : List.of("server-2", "server-3")) {
                Path file = directory.resolve(name).resolve("server.yaml");
                Files.writeString(
                        file,
                        Files.readString(file)
                                .replace(
                                        first.raftBind().toString(),
                                        link.address().getAuthority()));
                open(name);
            }
            // The first Raft leader's addresses become the cluster's, so server-1 starts later.
            eventually().until(() -> find(leases).isPresent());
            open(FIRST);
            moveLeaseToFirstServer(leases);

            link.silence();

            Lease taken =
                    eventually()
                            .until(
                                    () -> find(leases).orElseThrow(),
                                    lease -> !holder(lease).equals("server-1"));
            assertEquals(Optional.of(TakeoverCause.SILENT), TakeoverCause.find(taken));
        }
    }

    private void open(String name) throws IOException {
        cluster.open(
                name,
                "--backup-interval=0",
                "--archive-retention=0",
                "--lease-duration=8s",
                "--lease-renew-deadline=6s");
    }

    /** A free Lease goes to server-1 once it is a candidate; waits until it has renewed it. */
    private static void moveLeaseToFirstServer(ResourceClient<Lease> leases) {
        eventually()
                .until(() -> {
                    Lease lease = find(leases).orElseThrow();
                    var spec = lease.getSpec();
                    boolean renewed = !spec.getRenewTime().equals(spec.getAcquireTime());
                    boolean moved = holder(lease).equals("server-1");
                    if (renewed && !moved) {
                        leases.delete(lease);
                    }
                    return renewed && moved;
                });
    }

    private static Optional<Lease> find(ResourceClient<Lease> leases) throws InterruptedException {
        return leases.find(NAMESPACE, LEASE);
    }

    private static String holder(Lease lease) {
        return Leadership.holderName(lease.getSpec().getHolderIdentity());
    }
}

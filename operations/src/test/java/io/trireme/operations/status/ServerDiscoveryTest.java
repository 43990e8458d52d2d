package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.client.tls.TlsContexts;
import io.trireme.common.ports.FreePorts;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.operations.address.Membership;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;

final class ServerDiscoveryTest {
    @TempDir private Path folder;

    /** A server that answers is asked by ThreeNodesIT. */
    @Test
    void whileTheServerIsDownItsConfigurationTellsOfTheOthers() throws Exception {
        int port = new FreePorts(RandomGenerator.getDefault()).next();
        Path file = folder.resolve("server.yaml");
        Files.writeString(
                file,
                """
                name: a
                cluster-id: 6f3c1f6e-4f6e-4c0e-9d2f-3d6a3f1f7a11
                data-dir: /nowhere
                pki-dir: /nowhere
                members:
                  a: 127.0.0.11:2380
                  b: 127.0.0.12:2380
                api-bind: 0.0.0.0:%d
                """
                        .formatted(port));
        var admin = ClusterPki.openOrCreate(folder, Instant.now()).issueAdmin();
        var tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
        var servers =
                Membership.discovery(ServerConfig.load(file, List.of()), tls, StatusReader.TIMEOUT)
                        .servers();
        assertEquals(
                List.of("a 127.0.0.11:" + port, "b 127.0.0.12:" + port),
                servers.stream().map(server -> server.name() + " " + server.api()).toList());
    }
}

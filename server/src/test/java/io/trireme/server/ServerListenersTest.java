package io.trireme.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.config.ServerConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

final class ServerListenersTest {
    @Test
    void listsTheApiRaftAndEtcdPortsAndTheVirtualIp(@TempDir Path directory) throws IOException {
        String yaml =
                """
                name: a
                cluster-id: c1
                data-dir: /d
                pki-dir: /p
                members: {a: "198.51.100.1:2390"}
                api-bind: 0.0.0.0:7443
                api-advertise: a.example.org:7443
                api-virtual-ip: 192.0.2.10
                etcd-bind: 0.0.0.0:2379
                """;
        var config =
                ServerConfig.load(
                        Files.writeString(directory.resolve("server.yaml"), yaml), List.of());

        assertEquals(
                List.of(
                        "192.0.2.1/7443",
                        "198.51.100.1/2390",
                        "192.0.2.1/2390",
                        "192.0.2.1/2379",
                        "192.0.2.10/7443"),
                ServerListeners.of(config, Optional.of("192.0.2.1")));
    }
}

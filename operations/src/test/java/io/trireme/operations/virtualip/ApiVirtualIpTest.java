package io.trireme.operations.virtualip;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

final class ApiVirtualIpTest {
    @TempDir static Path root;

    @BeforeAll
    static void createServer() throws IOException {
        ClusterPki.openOrCreate(root.resolve("pki"), Instant.now())
                .issueServer("a", List.of("192.0.2.11"));
        Files.writeString(
                root.resolve("server.yaml"),
                """
                name: a
                cluster-id: c
                data-dir: %1$s/data
                pki-dir: %1$s/pki
                members: {a: "192.0.2.11:2380"}
                api-bind: "[::]:6443"
                """
                        .formatted(root));
    }

    @Test
    void certificateGetsTheAddressOnceAndOnlyWithTheCaKeys() throws Exception {
        ServerConfig config = config("2001:db8::10");
        ApiVirtualIp.certify(config, Instant.now());
        byte[] certificate = Files.readAllBytes(config.apiCertificate());
        String names =
                Pem.certificates(certificate).getFirst().getSubjectAlternativeNames().toString();
        assertTrue(names.contains("192.0.2.11") && names.contains("2001:db8:0:0:0:0:0:10"), names);

        Files.delete(config.pkiDir().resolve("ca.key"));
        ApiVirtualIp.certify(config, Instant.now());
        var failure =
                assertThrows(
                        ConfigException.class,
                        () -> ApiVirtualIp.certify(config("192.0.2.10"), Instant.now()));

        assertTrue(failure.getMessage().endsWith("--server a=192.0.2.10"), failure::getMessage);
        assertArrayEquals(certificate, Files.readAllBytes(config.apiCertificate()));
    }

    @Test
    void keysDifferByElectionButNotByTheKeyFilesLineEnds() throws IOException {
        ServerConfig config = config("192.0.2.10");
        var before = ElectionKeys.ofApi(config);
        Path key = ClusterPki.tokenKey(config.pkiDir());
        Files.writeString(key, Files.readString(key).replace("\n", "\r\n"));

        assertEquals(before, ElectionKeys.ofApi(config));
        assertNotEquals(before, ElectionKeys.ofServices(config));
    }

    private static ServerConfig config(String address) {
        return ServerConfig.load(
                root.resolve("server.yaml"), List.of("--api-virtual-ip=" + address));
    }
}

package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.common.pem.Pem;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.server.Server;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.stream.Stream;

/** A server and the commands work with PEM files in UTF-16 and keys in SEC 1 or PKCS #1. */
final class SavedPkiIT {
    @TempDir private Path directory;

    @Test
    void serverStartsAndCommandsReachIt() throws Exception {
        var cluster = LocalCluster.forThisProcess(directory, 1);
        cluster.processes().register("server-1", ProcessHandle.current());
        cluster.processes().register(ClusterProcesses.BALANCER, ProcessHandle.current());
        var config = cluster.configuration("server-1");
        try (var files = Files.newDirectoryStream(config.pkiDir(), "*.{crt,key,pub}")) {
            for (Path file : files) {
                saveAsOnWindows(file);
            }
        }
        assertTrue(
                Files.readString(config.raftKey(), StandardCharsets.UTF_16)
                        .contains("BEGIN EC PRIVATE KEY"));

        try (var _ = Server.open(config, InstantSource.system(), new SecureRandom())) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> new CommandRun().run("status", "--dir=" + directory) == 0);
            assertEquals(
                    "server-1",
                    json("/leader", "store", "move-leader", "server-1", "--timeout=1m"));
            assertEquals(
                    config.clusterId(),
                    json(
                            "/backup/clusterId",
                            "backup",
                            "create",
                            directory.resolve("b").toString(),
                            "--timeout=1m30s"));
            Files.deleteIfExists(EncryptionKey.besideLocalCluster(config.pkiDir()));
            assertEquals(config.etcdCa().toString(), json("/ETCDCTL_CACERT", "store", "env"));
        }
    }

    private String json(String field, String... words) {
        var command = new CommandRun();
        String[] arguments =
                Stream.concat(Stream.of(words), Stream.of("-o", "json", "--dir=" + directory))
                        .toArray(String[]::new);
        assertEquals(0, command.run(arguments), command.err::toString);
        return JsonMapper.shared().readTree(command.out.toString()).at(field).asString();
    }

    private static void saveAsOnWindows(Path file) throws IOException {
        String text = Files.readString(file);
        if (text.contains("BEGIN PRIVATE KEY")) {
            text = traditional(Pem.privateKey(Files.readAllBytes(file)));
        }
        Files.writeString(file, "\ufeff" + text.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);
    }

    /** The form of {@code openssl pkey -traditional}, in which an EC key names its curve. */
    private static String traditional(PrivateKey key) throws IOException {
        var text = new StringWriter();
        try (var writer = new JcaPEMWriter(text)) {
            if (key instanceof ECPrivateKey ec) {
                var curve =
                        PrivateKeyInfo.getInstance(ec.getEncoded())
                                .getPrivateKeyAlgorithm()
                                .getParameters();
                var sec1 =
                        new org.bouncycastle.asn1.sec.ECPrivateKey(
                                ec.getParams().getOrder().bitLength(), ec.getS(), curve);
                writer.writeObject(new PemObject("EC PRIVATE KEY", sec1.getEncoded()));
            } else {
                writer.writeObject(key);
            }
        }
        return text.toString();
    }
}

package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.operations.join.KubeconfigText;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

final class CertificateKubeconfigTest {
    @Test
    void printedKubeconfigIsReadAndOtherFilesNameWhatTheyLack(@TempDir Path root)
            throws IOException, InterruptedException {
        var user = ClusterPki.openOrCreate(root.resolve("pki"), Instant.now()).issueNode("n");
        var text = new KubeconfigText("https://192.0.2.10:6443", Files.readAllBytes(user.ca()));
        String printed =
                text.withCertificate(
                        "n",
                        Files.readAllBytes(user.certificate()),
                        Files.readAllBytes(user.key()));
        Path file =
                Files.writeString(root.resolve("config"), "\ufeff" + printed.replace("\n", "\r\n"));

        assertEquals(
                List.of(URI.create("https://192.0.2.10:6443")),
                CertificateKubeconfig.read(file).servers());

        Files.writeString(
                file, printed.replaceFirst("( +)server:", "$1proxy-url: http://proxy.invalid\n$0"));
        assertEquals(
                List.of(URI.create("https://192.0.2.10:6443")),
                CertificateKubeconfig.read(file).servers());

        var unusable =
                Map.of(
                        text.withToken("n", "secret"),
                        "needs a client certificate, not a token",
                        "colour: red\n",
                        "current-context is not set",
                        "",
                        "trireme kubeconfig",
                        "a: [",
                        "trireme kubeconfig");
        for (var entry : unusable.entrySet()) {
            Files.writeString(file, entry.getKey());
            var failure =
                    assertThrows(ConfigException.class, () -> CertificateKubeconfig.read(file));
            assertTrue(failure.getMessage().contains(entry.getValue()), failure::getMessage);
        }
    }
}

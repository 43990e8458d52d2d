package io.trireme.server.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.config.pki.CertificateAuthority.Subject;
import io.trireme.scheduler.config.SchedulerConfigFile;
import io.trireme.scheduler.plugins.DefaultPlugins;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;

/**
 * An extender that requires a client certificate, and whose own is for a name and not its address.
 */
final class ExtenderTlsIT {
    private static final Pod POD =
            new PodBuilder().withNewMetadata().withName("web").endMetadata().build();

    @TempDir static Path directory;
    private static HttpsServer server;

    @BeforeAll
    static void start() throws IOException {
        var ca = CertificateAuthority.openOrCreate(directory, "ca", Instant.now());
        ca.issue(
                directory,
                "server",
                new Subject("extender", List.of(), List.of("extender.test"), true, false),
                Instant.now());
        ca.issue(directory, "client", Subject.client("scheduler"), Instant.now());
        SSLContext tls =
                TlsContexts.mutual(
                        directory.resolve("ca.crt"),
                        directory.resolve("server.crt"),
                        directory.resolve("server.key"));
        server =
                HttpsServer.create(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        0,
                        "/",
                        exchange -> {
                            try (exchange) {
                                exchange.getRequestBody().readAllBytes();
                                exchange.sendResponseHeaders(200, 0);
                                exchange.getResponseBody()
                                        .write("[{\"Host\":\"n1\",\"Score\":7}]".getBytes(UTF_8));
                            }
                        });
        server.setHttpsConfigurator(
                new HttpsConfigurator(tls) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        var mutual = tls.getDefaultSSLParameters();
                        mutual.setNeedClientAuth(true);
                        parameters.setSSLParameters(mutual);
                    }
                });
        server.start();
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    private static Map<String, Long> prioritize(String tlsConfig) throws Exception {
        String yaml =
                """
                apiVersion: kubescheduler.config.k8s.io/v1
                kind: KubeSchedulerConfiguration
                extenders:
                - {urlPrefix: "https://127.0.0.1:%d", prioritizeVerb: p, weight: 1, httpTimeout: 1m,
                   tlsConfig: {certFile: DIR/client.crt, keyFile: DIR/client.key, %s}}
                """
                        .formatted(server.getAddress().getPort(), tlsConfig)
                        .replace("DIR", directory.toString());
        Path file = Files.writeString(directory.resolve("scheduler.yaml"), yaml);
        return SchedulerConfigFile.read(file, DefaultPlugins.registry())
                .extenders()
                .getFirst()
                .prioritize(POD, List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"caFile: DIR/ca.crt, serverName: extender.test", "insecure: true"})
    void serverIsAccepted(String tlsConfig) throws Exception {
        assertEquals(Map.of("n1", 7L), prioritize(tlsConfig));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "caFile: DIR/ca.crt",
                "caFile: DIR/ca.crt, serverName: other.test",
                "serverName: extender.test"
            })
    void serverWithAnotherNameOrCaIsRejected(String tlsConfig) {
        var failure = assertThrows(RuntimeException.class, () -> prioritize(tlsConfig));
        assertTrue(failure.getMessage().contains("SSLHandshakeException"), failure::getMessage);
    }
}

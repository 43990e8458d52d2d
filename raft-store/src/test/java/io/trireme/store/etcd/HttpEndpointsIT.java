package io.trireme.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.TestAuthority;
import io.trireme.store.ratis.config.StoreTls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

class HttpEndpointsIT {
    @TempDir private Path directory;
    private final InMemoryStore memory = new InMemoryStore();
    private volatile boolean quorum = true;
    private EtcdTls tls;
    private EtcdServer server;

    @BeforeEach
    void open() {
        StoreTls files = new TestAuthority(directory, "etcd").issue("member");
        tls = new EtcdTls(files.authority(), files.certificate(), files.key());
        var store =
                new ForwardingStore(memory) {
                    @Override
                    public Revision currentRevision() {
                        if (!quorum) {
                            throw new StoreException.Unavailable("no quorum");
                        }
                        return super.currentRevision();
                    }
                };
        var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = EtcdServer.open(new EtcdConfig("test", bind, Map.of(), tls), store);
    }

    @AfterEach
    void close() {
        server.close();
        memory.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void versionAndHealthAreThoseOfEtcd(HttpClient.Version protocol) throws Exception {
        try (var http = client(protocol, true)) {
            assertEquals(protocol, send(http, "GET", "/version").version());
            assertEquals(
                    "200 {\"etcdserver\":\"3.5.24\",\"etcdcluster\":\"3.5.0\"}",
                    get(http, "/version"));
            assertEquals("200 {\"health\":\"true\",\"reason\":\"\"}", get(http, "/health"));
            assertEquals(404, send(http, "GET", "/other").statusCode());
            assertEquals(405, send(http, "DELETE", "/health").statusCode());

            quorum = false;
            assertEquals(
                    "503 {\"health\":\"false\",\"reason\":\"RANGE ERROR:etcdserver: request timed out\"}",
                    get(http, "/health"));
            assertEquals(200, send(http, "GET", "/health?serializable=true").statusCode());
        }
    }

    @Test
    void aClientWithoutACertificateGetsNoResponse() throws Exception {
        try (var http = client(HttpClient.Version.HTTP_1_1, false)) {
            assertThrows(IOException.class, () -> get(http, "/version"));
        }
    }

    private HttpClient client(HttpClient.Version protocol, boolean certificate) throws IOException {
        var builder =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(tls.authority().toFile());
        if (certificate) {
            builder.keyManager(tls.certificate().toFile(), tls.key().toFile());
        }
        return HttpClient.newBuilder()
                .version(protocol)
                .sslContext(((JdkSslContext) builder.build()).context())
                .build();
    }

    private String get(HttpClient http, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send(http, "GET", path);
        return response.statusCode() + " " + response.body();
    }

    private HttpResponse<String> send(HttpClient http, String method, String path)
            throws IOException, InterruptedException {
        var uri = URI.create("https://127.0.0.1:" + server.address().getPort() + path);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .timeout(Duration.ofMinutes(1))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}

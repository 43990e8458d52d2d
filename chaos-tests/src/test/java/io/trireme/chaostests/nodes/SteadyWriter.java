package io.trireme.chaostests.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A program that creates ten ConfigMaps a second through any server, for a network that the test's
 * own process is not in. It appends the name and the time of each acknowledged write to a file.
 */
final class SteadyWriter {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private SteadyWriter() {}

    /**
     * @param args the file, a {@code pki-dir}, and the servers' URLs
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path pki = Path.of(args[1]);
        var tls =
                TlsContexts.mutual(
                        pki.resolve("ca.crt"), pki.resolve("admin.crt"), pki.resolve("admin.key"));
        var servers = Stream.of(args).skip(2).map(URI::create).toList();
        try (var transport = new HttpTransport(HttpTransportConfig.of(servers, tls));
                var acknowledged = new PrintStream(args[0], UTF_8)) {
            for (int next = 0; !acknowledged.checkError(); Thread.sleep(PAUSE)) {
                if (create(transport, "write-" + next)) {
                    acknowledged.println("write-" + next++ + " " + System.currentTimeMillis());
                }
            }
        }
    }

    /** A conflict acknowledges an earlier try whose response was lost. */
    private static boolean create(HttpTransport transport, String name)
            throws InterruptedException {
        var call =
                new ApiCall(
                        "POST",
                        "/api/v1/namespaces/default/configmaps",
                        new TreeMap<>(Map.of("content-type", "application/json")),
                        "{\"metadata\":{\"name\":\"%s\"}}".formatted(name).getBytes(UTF_8));
        try {
            return List.of(201, 409).contains(transport.call(call).status());
        } catch (ApiUnreachableException _) {
            return false;
        }
    }
}

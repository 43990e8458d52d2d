package io.trireme.benchmarks.controlplane;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.config.wait.Wait;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;

/** A running control plane without nodes. Closing it stops its processes and deletes its data. */
public interface MeasuredControlPlane extends AutoCloseable {
    /** The address of each API server. */
    List<URI> apiServers() throws IOException;

    /** TLS as the administrator. */
    SSLContext adminTls();

    /** The directory with the certificates of the administrator and of the etcd client. */
    Path pki();

    /** The loopback port of each store member's etcd API, by the member's name. */
    Map<String, Integer> storePorts() throws IOException;

    /**
     * All its processes.
     *
     * @throws IOException if one has exited
     */
    List<ProcessHandle> processes() throws IOException;

    /** The CPU time that {@link #processes} have used so far. */
    default Duration cpuTime() throws IOException {
        Duration sum = Duration.ZERO;
        for (ProcessHandle process : processes()) {
            sum =
                    sum.plus(
                            process.info()
                                    .totalCpuDuration()
                                    .orElseThrow(() ->
                                            new IOException(
                                                    "process " + process.pid() + " has exited")));
        }
        return sum;
    }

    /** Waits until a GET succeeds, for three minutes at most and while all processes live. */
    default void awaitOk(URI server, String path) throws IOException, InterruptedException {
        try (var transport =
                new HttpTransport(HttpTransportConfig.of(List.of(server), adminTls()))) {
            Wait wait = Wait.upTo(Duration.ofMinutes(3)).every(Duration.ofMillis(100));
            while (!isOk(transport, path)) {
                var _ = processes();
                if (!wait.pause()) {
                    throw new IOException(server + path + " did not succeed in time");
                }
            }
        }
    }

    private static boolean isOk(HttpTransport transport, String path) throws InterruptedException {
        try {
            return transport.call(ApiCall.get(path)).success();
        } catch (ApiUnreachableException _) {
            // Not listening yet.
            return false;
        }
    }

    @Override
    void close() throws IOException;
}

package io.trireme.benchmarks.controlplane;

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

    /** The processes of store, API servers and schedulers. */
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

    @Override
    void close() throws IOException;
}

package io.trireme.benchmarks.controlplane;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;

import javax.net.ssl.SSLContext;

/** A running control plane without nodes. Closing it stops its processes and deletes its data. */
public interface MeasuredControlPlane extends AutoCloseable {
    /** The address of each API server. */
    List<URI> apiServers() throws IOException;

    /** TLS as the administrator. */
    SSLContext adminTls();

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
                                    .orElseThrow(
                                            () ->
                                                    new IOException(
                                                            "process "
                                                                    + process.pid()
                                                                    + " has exited")));
        }
        return sum;
    }

    @Override
    void close() throws IOException;
}

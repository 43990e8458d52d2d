package io.trireme.machine.install;

import io.trireme.apiserver.upstream.ProxyVariables;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingsCopy;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.operations.virtualip.ApiVirtualIp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The checks before a machine is changed. All failures are reported together. */
final class Preflight {
    private static final Duration FSYNC_SLOW = Duration.ofMillis(25);
    private static final int FSYNC_SAMPLES = 11;
    private static final Duration SKEW_WARNING = Duration.ofSeconds(5);

    /** Node certificates are valid from five minutes before they are signed. */
    private static final Duration SKEW_MAX = Duration.ofMinutes(5);

    private final Consumer<String> progress;
    private final List<String> failures = new ArrayList<>();

    Preflight(Consumer<String> progress) {
        this.progress = progress;
    }

    /** A joining server copies these keys from the cluster, but not the files. */
    void checkFiles(ServerConfig server) {
        Stream.of(
                        server.tokenFile(),
                        server.authorizationConfig(),
                        server.admission().file(),
                        server.scheduler().file())
                .flatMap(Optional::stream)
                .filter(file -> !Files.isReadable(file) && !SettingsCopy.owns(server, file))
                .filter(file -> !ConfiguredFiles.isRestored(server, file))
                .forEach(file ->
                        failures.add(
                                "the configuration names "
                                        + file
                                        + ", which every server needs; copy it to this machine"));
    }

    /** A first run would take a running service for its own, and stop it after a failure. */
    void checkStopped(Services services) throws IOException, InterruptedException {
        for (Service service : Service.values()) {
            if (services.isRunning(service)) {
                failures.add(
                        "trireme-%s is running, but neither `trireme init` nor `trireme join` set it up; stop it first"
                                .formatted(service.command()));
            }
        }
    }

    void checkPorts(ServerConfig server) {
        checkPort(server.apiBind(), "the API server");
        checkPort(server.raftBind(), "Raft");
        server.etcd().ifPresent(etcd -> checkPort(etcd.bind(), "the etcd API"));
    }

    void checkVirtualIp(InetAddress address) {
        try {
            String _ = ApiVirtualIp.requireDevice(address);
        } catch (IOException e) {
            failures.add(e.getMessage());
        }
    }

    void checkPort(HostPort address, String user) {
        try (var socket = new ServerSocket()) {
            socket.bind(address.socketAddress());
        } catch (IOException e) {
            failures.add(
                    "cannot listen on %s for %s: %s; `ss -ltnp` shows the process to stop"
                            .formatted(address, user, e.getMessage()));
        }
    }

    /** Every write of the cluster waits for an fsync in this directory. */
    void checkFsync(Path dataDirectory) throws IOException {
        Path existing =
                Stream.iterate(dataDirectory, Path::getParent)
                        .filter(Files::isDirectory)
                        .findFirst()
                        .orElseThrow();
        Path file = Files.createTempFile(existing, ".trireme-fsync-", "");
        long[] nanos = new long[FSYNC_SAMPLES];
        try (var channel =
                FileChannel.open(
                        file, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            for (int i = 0; i < nanos.length; i++) {
                long start = System.nanoTime();
                channel.write(ByteBuffer.allocate(4096));
                channel.force(false);
                nanos[i] = System.nanoTime() - start;
            }
        }
        Arrays.sort(nanos);
        var median = Duration.ofNanos(nanos[nanos.length / 2]);
        if (median.compareTo(FSYNC_SLOW) > 0) {
            warn(
                    "fsync in %s takes %d ms, and every write waits for it; mount a faster disk at %s"
                            .formatted(existing, median.toMillis(), dataDirectory.getParent()));
        }
    }

    /** Certificates issued under a clock that was never set would expire as soon as it is. */
    void checkClock(Instant now, Instant programBuilt) {
        if (now.isBefore(programBuilt.minus(Duration.ofDays(1)))) {
            failures.add(
                    "the clock shows "
                            + now
                            + ", before this program was built; set it, and enable NTP");
        }
    }

    /** The server read its clock at some time between {@code sent} and {@code received}. */
    void checkSkew(Instant sent, Instant server, Instant received) {
        Duration skew =
                server.isBefore(sent)
                        ? Duration.between(server, sent)
                        : Duration.between(received, server);
        String message =
                "the clock differs from the server's by %d s; enable NTP on both machines"
                        .formatted(skew.toSeconds());
        if (skew.compareTo(SKEW_MAX) > 0) {
            failures.add(message);
        } else if (skew.compareTo(SKEW_WARNING) > 0) {
            warn(message);
        }
    }

    /** kubectl follows the proxy variables of the operator's shell. */
    void checkProxy(HostPort api, Map<String, String> environment) {
        if (new ProxyVariables(environment).proxiesHttps(api.host(), api.port())) {
            warn(
                    "HTTPS_PROXY is set, so kubectl will call the API through the proxy; add %s to NO_PROXY"
                            .formatted(api.host()));
        }
    }

    void fail(String message) {
        failures.add(message);
    }

    void warn(String message) {
        progress.accept("warning: " + message);
    }

    /**
     * @throws RejectedException listing the failed checks
     */
    void requirePassed() {
        if (!failures.isEmpty()) {
            throw new RejectedException(
                    "this machine is not ready, and nothing was changed:\n  - "
                            + String.join("\n  - ", failures));
        }
    }
}

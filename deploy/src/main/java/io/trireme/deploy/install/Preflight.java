package io.trireme.deploy.install;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.virtualip.ApiVirtualIp;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.NodeMachine;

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
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The checks before a machine is changed. All failures are reported together. */
final class Preflight {
    private static final Duration FSYNC_SLOW = Duration.ofMillis(25);
    private static final int FSYNC_SAMPLES = 11;
    private static final Duration SKEW_WARNING = Duration.ofSeconds(5);

    /** Node certificates are valid from five minutes before they are signed. */
    private static final Duration SKEW_MAX = Duration.ofMinutes(5);

    private static final List<String> CNI_DIRECTORIES =
            List.of("/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni");

    private final Consumer<String> progress;
    private final List<String> failures = new ArrayList<>();

    Preflight(Consumer<String> progress) {
        this.progress = progress;
    }

    /** A joining server copies these keys from the cluster, but not the files. */
    void checkFiles(ServerConfig server) {
        Stream.of(server.tokenFile(), server.authorizationConfig(), server.scheduler().file())
                .flatMap(Optional::stream)
                .filter(file -> !Files.isReadable(file))
                .forEach(
                        file ->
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

    /**
     * @param isNew whether this is the first run on the machine
     */
    void checkNode(AgentConfig agent, boolean isNew) throws InterruptedException {
        checkProgram("nft", "nftables");
        checkProgram("ip", "iproute2");
        checkProgram("conntrack", "conntrack");
        if (agent.runs(AgentConfig.Part.NETWORK)
                && CNI_DIRECTORIES.stream()
                        .noneMatch(directory -> Files.isExecutable(Path.of(directory, "bridge")))) {
            warn(
                    "found no CNI plugins in "
                            + String.join(", ", CNI_DIRECTORIES)
                            + "; on Debian: apt-get install containernetworking-plugins");
        }
        if (agent.runs(AgentConfig.Part.KUBELET)) {
            checkKubelet(agent, isNew);
        }
    }

    void checkPodNetwork(Set<AgentConfig.Part> disabled) {
        if (disabled.contains(AgentConfig.Part.NETWORK)) {
            warn(
                    "the pod network is disabled; give your CNI plugin the range cluster-cidr, or add its own to allowed-destinations, or servers cannot call webhooks (docs/add-ons.md)");
        }
    }

    private void checkKubelet(AgentConfig agent, boolean isNew) throws InterruptedException {
        checkPort(
                new HostPort(agent.nodeAddress().getHostAddress(), agent.kubelet().port()),
                "the kubelet");
        try {
            List<String> pods = new NodeMachine(agent).pods();
            if (isNew) {
                checkNoPods(pods);
            }
        } catch (IOException e) {
            failures.add(
                    e.getMessage()
                            + "; install and start containerd with its CRI plugin enabled (Debian: apt-get install containerd runc)");
        }
    }

    /** The agent would kill another kubelet's pods, and so would the clean-up after a failure. */
    void checkNoPods(List<String> pods) {
        if (!pods.isEmpty()) {
            failures.add(
                    "the container runtime has pods of another kubelet, such as "
                            + pods.getFirst()
                            + "; remove them with `kubeadm reset` or `crictl rmp --all --force`");
        }
    }

    private void checkProgram(String program, String debianPackage) {
        if (Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .noneMatch(directory -> Files.isExecutable(Path.of(directory, program)))) {
            failures.add(
                    program + " is not on the PATH; on Debian: apt-get install " + debianPackage);
        }
    }

    void warn(String message) {
        progress.accept("warning: " + message);
    }

    /**
     * @throws ConfigException listing the failed checks
     */
    void requirePassed() {
        if (!failures.isEmpty()) {
            throw new ConfigException(
                    "this machine is not ready, and nothing was changed:\n  - "
                            + String.join("\n  - ", failures));
        }
    }
}

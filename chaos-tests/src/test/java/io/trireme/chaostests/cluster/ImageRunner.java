package io.trireme.chaostests.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A private containerd that runs the image of {@code ./trireme package image}. It has its own
 * mounts, processes and network, and needs root. Its containers share that network, in which {@link
 * #HOST} names an address other than loopback.
 */
public final class ImageRunner implements AutoCloseable {
    public static final String HOST = "control-plane";
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String SCRIPT =
            """
            mount -t tmpfs tmpfs /run
            ip link set lo up
            ip address add 172.18.0.2/32 dev lo
            printf '127.0.0.1 localhost\\n172.18.0.2 %s\\n' "$2" >/run/hosts
            mount --bind /run/hosts /etc/hosts
            cat >/run/containerd.toml <<END
            version = 2
            root = "/run/containerd-root"
            disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.grpc.v1.cri"]
            END
            containerd --config /run/containerd.toml --log-level error &
            until [ -S /run/containerd/containerd.sock ]; do kill -0 $!; sleep 0.1; done
            ctr --connect-timeout 60s images import "$1" >&2
            ctr images list --quiet
            wait
            """;

    private final RunningCommand namespaces;
    private final ProcessHandle init;
    private final String image;

    private ImageRunner(RunningCommand namespaces, String image) {
        this.namespaces = namespaces;
        this.init =
                ProcessHandle.of(namespaces.pid())
                        .orElseThrow()
                        .children()
                        .findFirst()
                        .orElseThrow();
        this.image = image;
    }

    public static ImageRunner open(Path archive) throws IOException, InterruptedException {
        var command = words("unshare --mount --net --pid --fork --kill-child --mount-proc sh -euc");
        command.addAll(List.of(SCRIPT, "sh", archive.toString(), HOST));
        var namespaces = RunningCommand.start(command, Map.of(), "");
        var image = namespaces.awaitLine(_ -> true, LIMIT);
        if (image.isEmpty()) {
            throw new IOException(
                    "containerd did not import the image: "
                            + namespaces.await(Duration.ofSeconds(5)).describe());
        }
        return new ImageRunner(namespaces, image.get());
    }

    /**
     * Starts a container, which is removed when it exits.
     *
     * @param options of {@code ctr run}
     * @param program replaces the entry point, unless it is empty
     */
    public RunningCommand startContainer(String name, List<String> options, String... program)
            throws IOException {
        var command =
                words(
                        "ctr run --rm --net-host --seccomp --cgroup=/trireme-image-"
                                + init.pid()
                                + "-"
                                + name);
        command.addAll(options);
        command.addAll(List.of(image, name));
        command.addAll(List.of(program));
        return start(command);
    }

    /** Waits until a control plane says that it is ready. */
    public static void awaitReady(RunningCommand container)
            throws IOException, InterruptedException {
        if (container.awaitLine(line -> line.startsWith("Ready at "), LIMIT).isEmpty()) {
            throw new IOException(
                    "the container is not ready: "
                            + container.await(Duration.ofSeconds(5)).describe());
        }
    }

    /** The process of the one control plane that is running. */
    public ProcessHandle controlPlane() {
        return init.descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
    }

    /** Starts a program of this machine beside containerd. */
    public RunningCommand start(List<String> program) throws IOException {
        var command = words("nsenter --mount --net --pid --target " + init.pid());
        command.addAll(program);
        return RunningCommand.start(command, Map.of(), "");
    }

    /** Runs a shell script beside containerd, and returns its output if it succeeds. */
    public String shell(String script) throws IOException, InterruptedException {
        return start(List.of("sh", "-euc", script)).await(LIMIT).requireSuccess().out();
    }

    private static List<String> words(String text) {
        return new ArrayList<>(List.of(text.split(" ")));
    }

    @Override
    public void close() throws IOException {
        try (namespaces) {
            // Their cgroups would outlive the namespaces. A container may be exiting by itself.
            shell(
                    "for task in $(ctr tasks list --quiet); do ctr tasks delete --force $task || true; done");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

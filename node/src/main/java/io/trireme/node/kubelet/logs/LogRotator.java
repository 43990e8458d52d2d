package io.trireme.node.kubelet.logs;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The periodic task that rotates the logs of running containers: 10 MiB a file, 5 files. */
public final class LogRotator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogRotator.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final LogRotation ROTATION = new LogRotation(10L << 20, 5);

    private final ContainerRuntime runtime;
    private final InstantSource clock;
    private final Thread thread;

    /** By container id. A path never changes, so an idle node needs one call per interval. */
    private final Map<String, String> logPaths = new HashMap<>();

    private LogRotator(ContainerRuntime runtime, InstantSource clock, Duration interval) {
        this.runtime = runtime;
        this.clock = clock;
        this.thread = Thread.ofVirtual().name("log-rotator").unstarted(() -> run(interval));
    }

    public static LogRotator open(ContainerRuntime runtime) {
        return open(runtime, InstantSource.system(), INTERVAL);
    }

    /**
     * @param interval between checks of the logs' sizes
     */
    public static LogRotator open(
            ContainerRuntime runtime, InstantSource clock, Duration interval) {
        var rotator = new LogRotator(runtime, clock, interval);
        rotator.thread.start();
        return rotator;
    }

    private void run(Duration interval) {
        try {
            while (true) {
                Thread.sleep(interval);
                try {
                    rotateAll();
                } catch (CriException e) {
                    // The kubelet reports a runtime that is down.
                    LOG.atDebug()
                            .addKeyValue("error", e.getMessage())
                            .log("cannot list containers");
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void rotateAll() throws InterruptedException {
        var running =
                runtime.containers(Map.of()).stream()
                        .filter(container ->
                                container.getState() == Cri.ContainerState.CONTAINER_RUNNING)
                        .map(Cri.Container::getId)
                        .collect(Collectors.toSet());
        logPaths.keySet().retainAll(running);
        for (String id : running) {
            try {
                rotate(id);
            } catch (IOException | RuntimeException e) {
                LOG.atWarn()
                        .addKeyValue("container", id)
                        .addKeyValue("error", e.toString())
                        .log("log rotation failed");
            }
        }
    }

    private void rotate(String id) throws IOException, InterruptedException {
        if (!logPaths.containsKey(id)) {
            runtime.findContainer(id).ifPresent(status -> logPaths.put(id, status.getLogPath()));
        }
        String path = logPaths.getOrDefault(id, "");
        if (!path.isEmpty()) {
            ROTATION.rotateIfFull(Path.of(path), clock.instant(), () -> runtime.reopenLog(id));
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

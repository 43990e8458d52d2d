package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.trireme.node.cri.v1.Cri;

import java.time.Duration;
import java.util.Optional;

/**
 * One run of a container. Each restart is a new instance with the next attempt number.
 *
 * @param sandboxId empty for an instance that the runtime has lost, and that only the pod's status
 *     remembers
 * @param sinceExit zero unless it has exited
 */
public record ContainerInstance(Cri.ContainerStatus status, String sandboxId, Duration sinceExit) {
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(10);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(5);
    private static final Duration BACKOFF_RESET = Duration.ofMinutes(10);

    public String id() {
        return status.getId();
    }

    public String name() {
        return status.getMetadata().getName();
    }

    public int attempt() {
        return status.getMetadata().getAttempt();
    }

    public boolean running() {
        return status.getState() == Cri.ContainerState.CONTAINER_RUNNING;
    }

    public boolean exited() {
        return status.getState() == Cri.ContainerState.CONTAINER_EXITED;
    }

    public boolean created() {
        return status.getState() == Cri.ContainerState.CONTAINER_CREATED;
    }

    /** Whether it runs, or might: the runtime's state "unknown" is included. */
    public boolean alive() {
        return !exited() && !created();
    }

    public boolean lost() {
        return sandboxId.isEmpty();
    }

    /**
     * Whether the start was abandoned before the container's program could run, usually because the
     * agent died during the call. That is not the container's failure, and does not count as a run.
     */
    public boolean startWasCanceled() {
        if (!exited() || lost() || !status.getReason().equals("StartError")) {
            return false;
        }
        String message = status.getMessage();
        boolean mayHaveRun = message.startsWith("failed to start");
        // A cancellation can kill the shim as it starts; containerd then reports only the signal.
        boolean shimKilled =
                message.contains("failed to start shim") && message.contains("signal: killed");
        return !mayHaveRun
                && (message.contains("context canceled")
                        || message.contains("failed to get task pid")
                        || shimKilled);
    }

    public Optional<String> annotation(String key) {
        return Optional.ofNullable(status.getAnnotationsMap().get(key));
    }

    int round() {
        return annotation(RuntimeLabels.ROUND).map(Integer::parseInt).orElse(0);
    }

    boolean hasOtherImageThan(Container spec) {
        return annotation(RuntimeLabels.IMAGE)
                .filter(it -> !it.equals(spec.getImage()))
                .isPresent();
    }

    /** The restarts in a row before this run; a run of ten minutes resets the count. */
    int crashes() {
        boolean ranLong =
                status.getStartedAt() > 0
                        && status.getFinishedAt() - status.getStartedAt() > BACKOFF_RESET.toNanos();
        return ranLong ? 0 : annotation(RuntimeLabels.CRASHES).map(Integer::parseInt).orElse(0);
    }

    /** The pause before the next run: none after the first exit, then 10 s, doubling to 5 min. */
    Duration backoff() {
        if (crashes() == 0) {
            return Duration.ZERO;
        }
        Duration pause = BACKOFF_MIN.multipliedBy(1L << Math.min(crashes() - 1, 8));
        return pause.compareTo(BACKOFF_MAX) < 0 ? pause : BACKOFF_MAX;
    }
}

package io.trireme.operations;

import io.trireme.operations.OperationStore.Version;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The Raft leader's part: it skips machines that are off, and ends tasks that take too long. A new
 * leader starts counting again, so no clocks are compared.
 */
final class Coordinator {
    static final Duration CLAIM_TIMEOUT = Duration.ofMinutes(2);

    private final Operations operations;

    /** When each missing machine first held up the operation, so its later steps wait no longer. */
    private final Map<String, Long> missingSinceNanos = new HashMap<>();

    private List<Object> watched = List.of();
    private long sinceNanos;

    Coordinator(Operations operations) {
        this.operations = operations;
    }

    /** Call it while this server is not the leader. */
    void standBy() {
        missingSinceNanos.clear();
        watched = List.of();
    }

    void step(long nanos) throws InterruptedException {
        Version version = operations.readLocal();
        if (version.operation().filter(Operation::active).isEmpty()) {
            standBy();
            return;
        }
        Operation operation = version.operation().get();
        Progress now = operation.progress();
        boolean running = now.current().running();
        Transitions state = operation.transitions();
        if (!running && now.paused()) {
            standBy();
            return;
        }
        missingSinceNanos
                .keySet()
                .removeIf(name -> operations.cluster().findMachine(name).isPresent());
        if (state.isSkipped(operations.cluster())) {
            skip(version, state, nanos);
            return;
        }
        List<Object> position =
                List.of(
                        operation.header().id(),
                        now.phase(),
                        now.index(),
                        now.current().failures(),
                        running);
        if (!position.equals(watched)
                || (!running && operations.findObstacle(operation).isPresent())) {
            watched = position;
            sinceNanos = nanos;
        }
        Task task = state.findTask().orElseThrow();
        Duration limit = running ? Duration.ofSeconds(task.timeoutSeconds()) : CLAIM_TIMEOUT;
        if (nanos - sinceNanos > limit.toNanos()) {
            String detail = now.current().detail();
            String reason =
                    running
                            ? "not done after %d s%s"
                                    .formatted(
                                            limit.toSeconds(),
                                            detail.isEmpty() ? "" : ": " + detail)
                            : describeUnclaimed(task);
            var _ = operations.update(version, state.timeOut(reason, operations.cluster()));
        }
    }

    /** Gives a server time to return first: one that repairs itself is no member for a moment. */
    private void skip(Version version, Transitions state, long nanos) {
        watched = List.of();
        String machine = state.findTask().orElseThrow().machine();
        if (state.step().skippable()
                || nanos - missingSinceNanos.computeIfAbsent(machine, _ -> nanos)
                        > CLAIM_TIMEOUT.toNanos()) {
            var _ = operations.update(version, state.skip());
        }
    }

    private static String describeUnclaimed(Task task) {
        String reason =
                "%s did not begin it within %d s; is it running, and on this release?"
                        .formatted(
                                task.place() == Task.Place.CLUSTER
                                        ? "the Raft leader"
                                        : task.machine(),
                                CLAIM_TIMEOUT.toSeconds());
        return task.place() == Task.Place.HOST
                ? reason
                        + " With systemd, `sudo trireme operation enable` there restarts trireme-operation.path"
                : reason;
    }
}

package io.trireme.operations;

import java.time.Instant;
import java.util.Optional;

/** The current or last operation. */
public record Operation(Header header, Plan plan, Progress progress) {
    /**
     * The part that never changes.
     *
     * @param id chosen by the submitter, so that a submission can be repeated
     * @param allowsDowntime whether it may stop a server in a cluster of one or two
     */
    public record Header(
            String id, String clusterId, String user, Instant started, boolean allowsDowntime) {}

    public boolean active() {
        return progress.phase().active();
    }

    /** The task that runs or is next; empty once the operation has ended. */
    public Optional<Task> findTask() {
        return transitions().findTask();
    }

    /** Like {@link #findTask}, and empty while a pause holds the task back. */
    Optional<Task> findDueTask() {
        return findTask().filter(_ -> !progress.paused() || progress.current().running());
    }

    Transitions transitions() {
        return new Transitions(plan, progress);
    }
}

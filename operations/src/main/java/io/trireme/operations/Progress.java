package io.trireme.operations;

import java.util.List;
import java.util.stream.Stream;

/**
 * The position of an operation in its plan. {@link Transitions} changes it.
 *
 * @param index of the step that is being done or undone
 * @param serial rises whenever the last claim stops being valid
 * @param aborting whether an abort waits for the running task
 * @param cause why the steps are being undone, or were abandoned
 * @param skipped the machines that were off or gone, and whose steps did not run
 * @param notUndone the machines that were off when their steps had to be undone
 */
public record Progress(
        Phase phase,
        int index,
        Current current,
        long serial,
        boolean paused,
        boolean aborting,
        String cause,
        List<String> skipped,
        List<String> notUndone) {
    static final Progress START =
            new Progress(Phase.RUNNING, 0, Current.NEW, 0, false, false, "", List.of(), List.of());

    /** The first two are active, and the others final. */
    public enum Phase {
        RUNNING,
        UNDOING,
        FINISHED,
        UNDONE,
        ABANDONED;

        public boolean active() {
            return this == RUNNING || this == UNDOING;
        }
    }

    /**
     * The state of the current task.
     *
     * @param begun whether it was ever claimed
     * @param running whether its last claim is open
     * @param detail its last report
     */
    public record Current(boolean begun, boolean running, int failures, String detail) {
        static final Current NEW = new Current(false, false, 0, "");
    }

    Progress at(Phase next, int step) {
        boolean active = next.active();
        return new Progress(
                next,
                step,
                Current.NEW,
                serial + 1,
                paused && active,
                false,
                cause,
                skipped,
                notUndone);
    }

    Progress withTask(Current next, long nextSerial) {
        return new Progress(
                phase, index, next, nextSerial, paused, aborting, cause, skipped, notUndone);
    }

    Progress withPaused(boolean next) {
        return new Progress(
                phase, index, current, serial, next, aborting, cause, skipped, notUndone);
    }

    /** An abort ends a pause. It is pending until {@link #at} moves to another step. */
    Progress abortingFor(String why) {
        return new Progress(phase, index, current, serial, false, true, why, skipped, notUndone);
    }

    Progress plusSkipped(String machine) {
        var next = Stream.concat(skipped.stream(), Stream.of(machine)).toList();
        return new Progress(
                phase, index, current, serial, paused, aborting, cause, next, notUndone);
    }

    Progress plusNotUndone(String machine) {
        var next = Stream.concat(notUndone.stream(), Stream.of(machine)).toList();
        return new Progress(phase, index, current, serial, paused, aborting, cause, skipped, next);
    }
}

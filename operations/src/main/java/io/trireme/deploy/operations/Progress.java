package io.trireme.deploy.operations;

import java.util.List;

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

    Progress with(Current next, long nextSerial) {
        return new Progress(
                phase, index, next, nextSerial, paused, aborting, cause, skipped, notUndone);
    }

    Progress with(boolean pause, boolean abort, String why) {
        return new Progress(phase, index, current, serial, pause, abort, why, skipped, notUndone);
    }

    Progress without(List<String> nextSkipped, List<String> nextNotUndone) {
        return new Progress(
                phase, index, current, serial, paused, aborting, cause, nextSkipped, nextNotUndone);
    }
}

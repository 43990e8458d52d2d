package io.trireme.operations;

import java.io.IOException;
import java.util.Optional;

/** The operation in the store, as the process that runs a task sees it. */
public interface TaskSource {
    /**
     * A claim of a task.
     *
     * @param token the fencing token, for {@link Attempt#fence}
     */
    record Claim(String operation, long serial, long token, Task task) {}

    /** What a report says of its task. */
    enum Result {
        RUNNING,
        DONE,
        FAILED
    }

    /** A report on a claim. Without a text, one of {@code RUNNING} changes nothing. */
    record Report(String operation, long serial, Result result, String text) {}

    /** Takes the current task if it runs there and may begin, and ends any earlier claim of it. */
    Optional<Claim> claim(Task.Place place, String machine)
            throws IOException, InterruptedException;

    /** Returns whether the work should go on: the claim is valid, and there was no abort. */
    boolean report(Report report) throws IOException, InterruptedException;
}

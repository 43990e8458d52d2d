package io.trireme.operations;

import java.io.IOException;

/** The work of a task. It may be cut off at any line and run again, by a newer or older build. */
public interface Action {
    /**
     * Returns when the work is done and has been seen to be healthy. Any exception but the one
     * below leads to another run, until the task's timeout.
     *
     * @throws TaskFailedException if another run would not help
     */
    void run(Attempt attempt) throws IOException, InterruptedException;
}

package io.trireme.machine.install;

import java.io.IOException;
import java.util.Optional;

/** The machine's way to run Trireme's processes. */
public interface Services {
    /** Starts a service unless it runs. Its configuration files must exist. */
    void start(Service service) throws IOException, InterruptedException;

    /** Stops a service that {@link #start} has set up, if it runs, and starts it. */
    void restart(Service service) throws IOException, InterruptedException;

    boolean isRunning(Service service) throws IOException, InterruptedException;

    /** Stops a service gracefully, and undoes {@link #start}. It need not be running. */
    void remove(Service service) throws IOException, InterruptedException;

    /** Sets up what starts the process that runs the machine's tasks, if anything is needed. */
    default void enableRunner() throws IOException, InterruptedException {}

    /** Stops the process that runs the machine's tasks, and removes what would start it. */
    default void removeRunner() throws IOException, InterruptedException {}

    /** The last lines of a service's log. */
    String logTail(Service service) throws IOException, InterruptedException;

    /** The error with which a service last exited, unless it has run or was stopped since. */
    default Optional<String> findExitMessage(Service service)
            throws IOException, InterruptedException {
        return Optional.empty();
    }

    /** The last error that a command has printed into a log. */
    static Optional<String> findLastError(String log) {
        String prefix = "trireme: ";
        return log.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .reduce((_, later) -> later);
    }

    /** One sentence on how the services run and where they log. */
    String describe();
}

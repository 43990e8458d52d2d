package io.trireme.deploy.life;

import io.trireme.config.ConfigException;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.deploy.life.runtime.Work;

import java.time.Duration;
import java.util.Optional;

/** A model of a systemd service with {@code Restart=on-failure}. */
public final class Unit {
    /** Shorter than the units' pause, because virtual time costs processor time. */
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(2);

    private final String name;
    private final Machine machine;
    private final Work main;
    private Optional<SimulatedProcess> process = Optional.empty();
    private Optional<Throwable> failure = Optional.empty();
    private boolean wanted;

    Unit(String name, Machine machine, Work main) {
        this.name = name;
        this.machine = machine;
        this.main = main;
    }

    public Optional<SimulatedProcess> findProcess() {
        return process.filter(SimulatedProcess::isAlive);
    }

    /** The error with which the last process has ended. */
    public Optional<Throwable> findFailure() {
        return failure;
    }

    /** Starts a process, unless one runs or the machine is off. */
    public void start() {
        if (findProcess().isPresent() || !machine.isOn()) {
            return;
        }
        var started = new SimulatedProcess(machine.name() + "/" + name, machine);
        wanted = true;
        failure = Optional.empty();
        process = Optional.of(started);
        Scheduler.current().trace(started.name() + " starts");
        started.onExit(() ->
                Scheduler.current()
                        .after(
                                RESTART_PAUSE,
                                () -> {
                                    if (wanted && process.equals(Optional.of(started))) {
                                        start();
                                    }
                                }));
        started.spawn(() -> run(started));
    }

    private void run(SimulatedProcess self) {
        try {
            main.run();
            self.requireAlive();
            stop("done");
        } catch (Exception e) {
            self.requireAlive();
            fail(e, !(e instanceof ConfigException && equals(machine.serverUnit())));
        }
    }

    /**
     * @param restarts false for an exit code in {@code RestartPreventExitStatus}
     */
    public void fail(Throwable cause, boolean restarts) {
        Scheduler.current().failIfBug(cause);
        failure = Optional.of(cause);
        wanted = restarts;
        kill(cause.toString());
    }

    /** Ends the process, which then starts again. */
    public void kill(String reason) {
        process.ifPresent(one -> one.exit(reason));
    }

    /** Ends the process at once, and leaves it stopped. */
    public void stop(String reason) {
        wanted = false;
        kill(reason);
    }
}

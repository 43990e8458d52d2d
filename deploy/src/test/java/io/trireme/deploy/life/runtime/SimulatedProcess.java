package io.trireme.deploy.life.runtime;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** A group of threads that are killed and paused together. */
public final class SimulatedProcess {
    private final Scheduler scheduler = Scheduler.current();
    private final String name;
    private final Hardware hardware;
    private final List<Runnable> exitActions = new ArrayList<>();
    private final Map<String, String> properties = new HashMap<>();
    private boolean alive = true;
    private boolean paused;

    /**
     * Unwinds the threads of a process that has ended. Each later write or wait throws it again, so
     * a {@code finally} block leaves no trace.
     */
    public static final class KilledError extends Error {
        private static final long serialVersionUID = 1L;

        KilledError() {
            super("the process has ended", null, false, false);
        }
    }

    public SimulatedProcess(String name, Hardware hardware) {
        this.name = name;
        this.hardware = hardware;
    }

    public static SimulatedProcess current() {
        return Scheduler.current().running().process;
    }

    public String name() {
        return name;
    }

    public Hardware hardware() {
        return hardware;
    }

    /** Its own system properties. */
    public Map<String, String> properties() {
        return properties;
    }

    /** Starts a thread. An exception that ends it fails the simulation. */
    public void spawn(Work work) {
        scheduler.start(scheduler.create(this, work));
    }

    /** Runs a task on a new thread. The result stays incomplete if the process ends first. */
    public <T> CompletableFuture<T> submit(Callable<T> task) {
        var result = new CompletableFuture<T>();
        spawn(() -> {
            try {
                T value = task.call();
                requireAlive();
                result.complete(value);
            } catch (Exception e) {
                requireAlive();
                scheduler.failIfBug(e);
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    public boolean isAlive() {
        return alive;
    }

    public boolean isPaused() {
        return paused;
    }

    public void setPaused(boolean next) {
        paused = next;
    }

    /** The action must not block. */
    public void onExit(Runnable action) {
        exitActions.add(action);
    }

    /** Ends the process at once. It returns to its caller, even to one of this process. */
    public void exit(String reason) {
        if (alive) {
            alive = false;
            scheduler.trace(name + " ends: " + reason);
            List.copyOf(exitActions).forEach(Runnable::run);
        }
    }

    public void requireAlive() {
        if (!alive || scheduler.isOver()) {
            throw new KilledError();
        }
    }

    /** Marks a point just after a write, at which the process may crash. */
    public void wrote(String what) {
        scheduler.wrote(this, what);
        requireAlive();
    }
}

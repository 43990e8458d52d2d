package io.trireme.operations;

import com.google.common.base.Throwables;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.loop.NextChange;
import io.trireme.operations.Task.Place;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** A server's threads for operations: one coordinates, and one runs this server's tasks. */
public final class OperationLoops implements AutoCloseable {
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration ACTIVE = Duration.ofMillis(200);

    private final Operations operations;
    private final BooleanSupplier leads;
    private final Coordinator coordinator;
    private final List<Observer> observers;
    private final List<TaskRunner> runners;
    private final List<BackgroundLoop> loops;

    /** Work that follows from the operation. Every server calls it at least once a second. */
    public interface Observer {
        /**
         * @param operation the current or last one
         * @param leader whether this server is the Raft leader
         */
        void observe(Optional<Operation> operation, boolean leader)
                throws IOException, InterruptedException;
    }

    private OperationLoops(
            Operations operations, String server, BooleanSupplier leads, List<Observer> observers) {
        this.operations = operations;
        this.leads = leads;
        this.coordinator = new Coordinator(operations);
        this.observers = List.copyOf(observers);
        Map<String, Action> actions = new TreeMap<>();
        operations.kinds().forEach(kind -> actions.putAll(kind.actions()));
        this.runners =
                List.of(
                        new TaskRunner(operations, Place.CLUSTER, server, actions),
                        new TaskRunner(operations, Place.SERVER, server, actions));
        this.loops =
                List.of(
                        FeatureLoops.of(
                                "operations",
                                "cannot coordinate the operation",
                                IDLE,
                                this::coordinate),
                        FeatureLoops.of(
                                "operation-tasks",
                                "cannot run the operation's task",
                                IDLE,
                                this::runTask));
    }

    /** Call it once the watch cache has the Nodes: a machine without one counts as gone. */
    public static OperationLoops start(
            Operations operations, String server, BooleanSupplier leads, List<Observer> observers) {
        var started = new OperationLoops(operations, server, leads, observers);
        started.loops.forEach(BackgroundLoop::start);
        return started;
    }

    private Duration coordinate() throws IOException, InterruptedException {
        boolean leader = leads.getAsBoolean();
        if (leader) {
            coordinator.step(System.nanoTime());
        } else {
            coordinator.standBy();
        }
        Optional<Operation> operation = operations.find();
        observe(operation, leader);
        return pause(operation);
    }

    /** An observer that keeps failing must not hold up those after it. */
    private void observe(Optional<Operation> operation, boolean leader)
            throws IOException, InterruptedException {
        Optional<Exception> failure = Optional.empty();
        for (Observer observer : observers) {
            try {
                observer.observe(operation, leader);
            } catch (IOException | RuntimeException e) {
                failure = failure.or(() -> Optional.of(e));
            }
        }
        if (failure.isPresent()) {
            Throwables.throwIfUnchecked(failure.get());
            throw (IOException) failure.get();
        }
    }

    private Duration runTask() throws IOException, InterruptedException {
        NextChange next = operations.nextChange();
        Optional<Operation> operation = operations.find();
        if (operation.filter(Operation::active).isEmpty()) {
            return next.await();
        }
        for (TaskRunner runner : runners) {
            boolean due =
                    operation
                            .flatMap(Operation::findTask)
                            .filter(task -> task.runsAt(runner.place(), runner.machine()))
                            .isPresent();
            if (due
                    && (runner.place() == Place.SERVER || leads.getAsBoolean())
                    && runner.runNext()) {
                return Duration.ZERO;
            }
        }
        return pause(operation);
    }

    private static Duration pause(Optional<Operation> operation) {
        return operation.filter(one -> one.active() && !one.progress().paused()).isPresent()
                ? ACTIVE
                : IDLE;
    }

    @Override
    public void close() {
        loops.forEach(BackgroundLoop::close);
    }
}

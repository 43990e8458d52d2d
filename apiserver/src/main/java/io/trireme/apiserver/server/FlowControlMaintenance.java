package io.trireme.apiserver.server;

import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.flowcontrol.FlowConfig;
import io.trireme.apiserver.flowcontrol.FlowControl;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Keeps flow control current: loads the stored configuration, rebalances seats, and writes the
 * status of flow schemas. Each task has a virtual thread, because reads and writes may block.
 */
final class FlowControlMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FlowControlMaintenance.class);
    private static final Duration REBALANCE_PERIOD = Duration.ofSeconds(1);
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);

    private final ObjectReader objects;
    private final List<Thread> threads = new ArrayList<>();
    private final List<AutoCloseable> subscriptions = new ArrayList<>();
    private volatile boolean closed;

    /** A task that returns false if it has to be tried again. */
    private interface Task {
        boolean run() throws InterruptedException;
    }

    FlowControlMaintenance(ObjectReader objects) {
        this.objects = objects;
    }

    /**
     * @param synced whether the caches hold the store's state
     * @param leader whether this server writes the status
     */
    void start(
            FlowControl flowControl,
            DanglingConditions conditions,
            BooleanSupplier synced,
            BooleanSupplier leader) {
        repeat(
                "flow-control-rebalance",
                () -> {
                    Thread.sleep(REBALANCE_PERIOD);
                    flowControl.rebalance();
                    return true;
                });
        afterEachChange(
                "flow-control-config",
                () -> {
                    boolean complete = synced.getAsBoolean();
                    flowControl.configure(stored());
                    return complete;
                });
        afterEachChange(
                "flow-control-status",
                () ->
                        leader.getAsBoolean()
                                && synced.getAsBoolean()
                                && conditions.write(
                                        objects.list(FlowConfig.SCHEMAS, ""), stored()));
    }

    private FlowConfig stored() {
        return new FlowConfig(
                objects.list(FlowConfig.SCHEMAS, ""), objects.list(FlowConfig.LEVELS, ""));
    }

    private void afterEachChange(String name, Task task) {
        var changes = new Semaphore(0);
        subscriptions.add(objects.onChange(FlowConfig.SCHEMAS, changes::release));
        subscriptions.add(objects.onChange(FlowConfig.LEVELS, changes::release));
        repeat(
                name,
                () -> {
                    changes.drainPermits();
                    if (task.run()) {
                        changes.acquire();
                        return true;
                    }
                    return false;
                });
    }

    private void repeat(String name, Task task) {
        threads.add(Thread.ofVirtual().name(name).start(() -> loop(name, task)));
    }

    private void loop(String name, Task task) {
        try {
            while (!closed) {
                if (!attempt(name, task)) {
                    Thread.sleep(RETRY_PERIOD);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean attempt(String name, Task task) throws InterruptedException {
        try {
            return task.run();
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.atWarn().addKeyValue("task", name).setCause(e).log("flow control task failed");
            }
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(Thread::interrupt);
        for (var subscription : subscriptions) {
            try {
                subscription.close();
            } catch (Exception e) {
                LOG.atWarn().setCause(e).log("subscription did not close");
            }
        }
        subscriptions.clear();
    }
}

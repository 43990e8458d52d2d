package io.trireme.operations;

import io.trireme.api.names.NodeAgentNames;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The mark on the Node of the machine that an operation is working on, for which fast failover
 * waits longer. It covers what no agent announces: a new build that crashes or hangs, and a machine
 * that a starting server keeps busy. It is not a step, because the old release plans an upgrade.
 */
public final class MaintenanceMarker implements OperationLoops.Observer {
    /** A deposed leader's mark may arrive after its successor's first sweep. */
    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

    private final boolean fastFailover;
    private final NodeAnnotation mark;
    private final LongSupplier nanos;
    private long sweptNanos;
    private Optional<String> marked = Optional.empty();

    public MaintenanceMarker(
            boolean fastFailover, ObjectReader objects, Supplier<ApiClient> admin) {
        this(
                fastFailover,
                new NodeAnnotation.ApiNodes(NodeAgentNames.MAINTENANCE_ANNOTATION, objects, admin),
                System::nanoTime);
    }

    MaintenanceMarker(boolean fastFailover, NodeAnnotation.Nodes nodes, LongSupplier nanos) {
        this.fastFailover = fastFailover;
        this.mark = new NodeAnnotation(nodes, NodeAgentNames.MAINTENANCE_BY_OPERATION::equals);
        this.nanos = nanos;
        this.sweptNanos = nanos.getAsLong();
    }

    @Override
    public void observe(Optional<Operation> operation, boolean leader) throws InterruptedException {
        if (!leader) {
            marked = Optional.empty();
            mark.sweepAgain();
            return;
        }
        Optional<String> machine =
                operation
                        .flatMap(Operation::findDueTask)
                        .map(Task::machine)
                        .filter(name -> fastFailover && !name.isEmpty());
        if (machine.isPresent() && !machine.equals(marked)) {
            mark.set(machine.get(), NodeAgentNames.MAINTENANCE_BY_OPERATION);
        }
        marked = machine;
        if (fastFailover && nanos.getAsLong() - sweptNanos >= SWEEP_INTERVAL.toNanos()) {
            sweptNanos = nanos.getAsLong();
            mark.sweepAgain();
        }
        mark.removeExcept(machine);
    }
}

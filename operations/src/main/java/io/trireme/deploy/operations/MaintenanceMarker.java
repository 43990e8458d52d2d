package io.trireme.deploy.operations;

import io.trireme.api.names.NodeAgentNames;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The mark on the Node of the machine that an operation is working on, for which fast failover
 * waits longer. It covers what no agent announces: the stop of a 0.3.0 agent, a new build that
 * crashes or hangs, and a machine that a starting server keeps busy. It is not a step, because the
 * old release plans an upgrade.
 */
public final class MaintenanceMarker implements OperationLoops.Observer {
    private final boolean fastFailover;
    private final NodeAnnotation mark;
    private Optional<String> marked = Optional.empty();

    public MaintenanceMarker(
            boolean fastFailover, ObjectReader objects, Supplier<ApiClient> admin) {
        this(
                fastFailover,
                new NodeAnnotation.ApiNodes(NodeAgentNames.MAINTENANCE_ANNOTATION, objects, admin));
    }

    MaintenanceMarker(boolean fastFailover, NodeAnnotation.Nodes nodes) {
        this.fastFailover = fastFailover;
        this.mark = new NodeAnnotation(nodes);
    }

    @Override
    public void observe(Optional<Operation> operation, boolean leader) throws InterruptedException {
        if (!leader) {
            marked = Optional.empty();
            mark.standBy();
            return;
        }
        Optional<String> machine =
                operation
                        .flatMap(Operation::findDueTask)
                        .map(Task::machine)
                        .filter(name -> fastFailover && !name.isEmpty());
        if (machine.isPresent() && !machine.equals(marked)) {
            mark.set(machine.get(), operation.orElseThrow().plan().summary());
        }
        marked = machine;
        mark.removeExcept(machine);
    }
}

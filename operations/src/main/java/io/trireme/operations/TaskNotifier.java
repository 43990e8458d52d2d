package io.trireme.operations;

import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Has a machine start its runner when a task of its own is due. A server sees that in the store. An
 * agent sees an annotation on its Node, which is only a hint: the runner asks for the task.
 */
public final class TaskNotifier implements OperationLoops.Observer {
    /** Its value means nothing, and changes with each notification. */
    public static final String ANNOTATION = "trireme.io/operation-task";

    /** A runner may have been exiting at the last notification, or have died since. */
    static final Duration REPEAT = Duration.ofSeconds(15);

    private final Operations operations;
    private final String server;
    private final RunnerStarter starter;
    private final NodeAnnotation hint;
    private final LongSupplier nanos;

    private String position = "";
    private long sinceNanos;
    private long round;

    public TaskNotifier(
            Operations operations,
            String server,
            RunnerStarter starter,
            ObjectReader objects,
            Supplier<ApiClient> admin) {
        this(
                operations,
                server,
                starter,
                new NodeAnnotation.ApiNodes(ANNOTATION, objects, admin),
                System::nanoTime);
    }

    TaskNotifier(
            Operations operations,
            String server,
            RunnerStarter starter,
            NodeAnnotation.Nodes nodes,
            LongSupplier nanos) {
        this.operations = operations;
        this.server = server;
        this.starter = starter;
        this.hint = new NodeAnnotation(nodes, _ -> true);
        this.nanos = nanos;
    }

    @Override
    public void observe(Optional<Operation> operation, boolean leader)
            throws IOException, InterruptedException {
        Optional<String> machine =
                operation
                        .flatMap(Operation::findDueTask)
                        .filter(task -> task.place() == Task.Place.HOST)
                        .map(Task::machine);
        if (machine.isEmpty()) {
            position = "";
        } else {
            notifyIfDue(operation.get(), machine.get(), leader);
        }
        if (leader) {
            hint.removeExcept(machine);
        } else {
            hint.sweepAgain();
        }
    }

    private void notifyIfDue(Operation operation, String machine, boolean leader)
            throws IOException, InterruptedException {
        Progress progress = operation.progress();
        String now = operation.header().id() + "/" + progress.phase() + "/" + progress.index();
        if (!now.equals(position)) {
            position = now;
            sinceNanos = nanos.getAsLong();
            round = -1;
        }
        long due = (nanos.getAsLong() - sinceNanos) / REPEAT.toNanos();
        if (due == round) {
            return;
        }
        if (machine.equals(server)) {
            start(machine);
        } else if (leader) {
            notifyOther(machine, due);
        } else {
            return;
        }
        round = due;
    }

    /** Another server starts its runner itself, unless it is down. */
    private void notifyOther(String name, long due) throws IOException, InterruptedException {
        Optional<ClusterState.Machine> machine =
                operations.cluster().findMachine(name).filter(one -> !one.server() || due > 0);
        if (machine.isPresent() && starter.isLocal()) {
            start(name);
        } else if (machine.filter(ClusterState.Machine::node).isPresent()) {
            hint.set(name, position + "/" + server + "/" + due);
        }
    }

    private void start(String machine) throws IOException {
        try {
            starter.start(machine);
        } catch (RejectedException | ConfigException e) {
            operations.decline(machine, e.getMessage());
        }
    }
}

package io.trireme.deploy.operations;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.deploy.config.ConfigException;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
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
    private final Nodes nodes;
    private final LongSupplier nanos;
    private final TreeSet<String> annotated = new TreeSet<>();
    private boolean swept;
    private String position = "";
    private long sinceNanos;
    private long round;

    /** The annotations of the cluster's Nodes. */
    interface Nodes {
        List<String> annotated();

        /** Sets or removes one. A Node that is gone is ignored. */
        void annotate(String node, Optional<String> value) throws InterruptedException;
    }

    public TaskNotifier(
            Operations operations,
            String server,
            RunnerStarter starter,
            ObjectReader objects,
            Supplier<ApiClient> admin) {
        this(operations, server, starter, new ApiNodes(objects, admin), System::nanoTime);
    }

    TaskNotifier(
            Operations operations,
            String server,
            RunnerStarter starter,
            Nodes nodes,
            LongSupplier nanos) {
        this.operations = operations;
        this.server = server;
        this.starter = starter;
        this.nodes = nodes;
        this.nanos = nanos;
    }

    @Override
    public void observe(Optional<Operation> operation, boolean leader)
            throws IOException, InterruptedException {
        Optional<String> machine =
                operation
                        .filter(one -> !one.progress().paused() || isRunning(one))
                        .flatMap(Operation::findTask)
                        .filter(task -> task.place() == Task.Place.HOST)
                        .map(Task::machine);
        if (machine.isEmpty()) {
            position = "";
        } else {
            notifyIfDue(operation.get(), machine.get(), leader);
        }
        if (leader) {
            removeAnnotationsExcept(machine);
        } else {
            swept = false;
        }
    }

    private static boolean isRunning(Operation operation) {
        return operation.progress().current().running();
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
            annotated.add(name);
            nodes.annotate(name, Optional.of(position + "/" + server + "/" + due));
        }
    }

    private void start(String machine) throws IOException {
        try {
            starter.start(machine);
        } catch (ConfigException e) {
            operations.decline(machine, e.getMessage());
        }
    }

    private void removeAnnotationsExcept(Optional<String> machine) throws InterruptedException {
        if (!swept) {
            annotated.addAll(nodes.annotated());
            swept = true;
        }
        for (String node : List.copyOf(annotated)) {
            if (!machine.equals(Optional.of(node))) {
                nodes.annotate(node, Optional.empty());
                annotated.remove(node);
            }
        }
    }

    private record ApiNodes(ObjectReader objects, Supplier<ApiClient> admin) implements Nodes {
        @Override
        public List<String> annotated() {
            return objects.list(ObservedCluster.NODES, "").stream()
                    .filter(node -> node.at("/metadata/annotations").has(ANNOTATION))
                    .map(node -> node.at("/metadata/name").asString(""))
                    .toList();
        }

        @Override
        public void annotate(String node, Optional<String> value) throws InterruptedException {
            var annotations = Collections.singletonMap(ANNOTATION, value.orElse(null));
            try {
                var _ =
                        admin.get()
                                .resource(Node.class)
                                .patch(
                                        ObjectKey.clusterScoped(node),
                                        PatchType.MERGE,
                                        JsonMapper.shared()
                                                .valueToTree(
                                                        Map.of(
                                                                "metadata",
                                                                Map.of(
                                                                        "annotations",
                                                                        annotations))));
            } catch (ApiClientException e) {
                if (!e.isNotFound()) {
                    throw e;
                }
            }
        }
    }
}

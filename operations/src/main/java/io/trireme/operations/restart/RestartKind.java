package io.trireme.operations.restart;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.Action;
import io.trireme.operations.ClusterState;
import io.trireme.operations.ClusterState.Machine;
import io.trireme.operations.OperationKind;
import io.trireme.operations.Plan;
import io.trireme.operations.Restarts;
import io.trireme.operations.Step;
import io.trireme.operations.Task;
import io.trireme.operations.Task.Place;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The plans of {@code trireme restart}.
 *
 * @param local whether the cluster is a local one, whose servers have no machines of their own
 */
public record RestartKind(boolean local, Supplier<ApiClient> admin) implements OperationKind {
    public static final String NAME = "restart";

    /** The action that fails if the machine cannot reboot, before its pods are evicted. */
    public static final String CHECK_REBOOT = "check-reboot";

    public static final String REBOOT = "reboot";

    private static final String ACCEPTED_LOSSES = "accepted-losses";
    private static final String DRAIN = "drain";
    private static final String UNCORDON = "uncordon";
    private static final Duration DRAIN_TIMEOUT = Duration.ofHours(1);
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(30);

    /** The machines that restart. */
    public enum Scope {
        ALL,
        SERVERS,
        /** With a reboot, the machines without a server. */
        AGENTS
    }

    /**
     * @param names empty for all machines
     * @param accepted the losses that a reboot may cause
     */
    public static Map<String, String> parameters(
            Scope scope, boolean reboot, List<String> names, Set<DrainLoss> accepted) {
        return Map.of(
                "scope",
                scope.name(),
                "reboot",
                "" + reboot,
                "names",
                String.join(",", names),
                ACCEPTED_LOSSES,
                DrainLoss.format(accepted));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Map<String, Action> actions() {
        var cordons = new Cordons(admin);
        return Map.of(DRAIN, cordons::drain, UNCORDON, cordons::uncordon);
    }

    @Override
    public Plan plan(Map<String, String> parameters, ClusterState cluster)
            throws InterruptedException {
        Scope scope = scope(parameters.getOrDefault("scope", Scope.ALL.name()));
        boolean reboot = Boolean.parseBoolean(parameters.get("reboot"));
        var names = new TreeSet<>(List.of(parameters.getOrDefault("names", "").split(",")));
        names.remove("");
        List<Machine> all = cluster.machines();
        if (reboot && local && all.stream().noneMatch(Machine::node)) {
            throw new RejectedException(
                    "this local cluster has no machine to reboot; only real nodes have one (`trireme up --runtime containerd`)");
        }
        names.forEach(name -> require(name, scope, reboot, cluster));
        List<Machine> machines =
                all.stream()
                        .filter(one -> names.isEmpty() || names.contains(one.name()))
                        .filter(one -> isIn(scope, reboot, one))
                        .toList();
        String summary =
                (reboot ? "reboot of " : "restart of ")
                        + (machines.size() == 1
                                ? machines.getFirst().name()
                                : machines.size() + " machines");
        List<DrainLoss> accepted = DrainLoss.parse(parameters.getOrDefault(ACCEPTED_LOSSES, ""));
        List<String> notes = notes(machines, reboot, accepted, names.isEmpty());
        List<Step> steps =
                reboot ? planReboot(machines, accepted, notes) : restartSteps(machines, scope);
        return new Plan(NAME, summary, steps, notes);
    }

    private List<Step> planReboot(
            List<Machine> machines, List<DrainLoss> accepted, List<String> notes)
            throws InterruptedException {
        List<DrainLoss> forbidden = DrainLoss.allBut(accepted);
        var evicted = new ArrayList<DrainLoss.Victim>();
        for (Machine machine : machines) {
            if (machine.node() && machine.ready() && !forbidden.isEmpty()) {
                var drain = new Drain(admin.get(), machine.name());
                List<Pod> pods = drain.podsToEvict();
                for (ObjectKey claim : drain.localClaims(pods)) {
                    notes.add(
                            "The volume of %s stays on %s, so its pods are down until that is back."
                                    .formatted(claim, machine.name()));
                }
                evicted.addAll(DrainLoss.victims(forbidden, pods));
            }
        }
        Optional<String> objection = DrainLoss.findObjection(evicted);
        if (objection.isPresent()) {
            throw new RejectedException("nothing was rebooted, because " + objection.get());
        }
        return machines.stream().flatMap(machine -> rebootSteps(machine, forbidden)).toList();
    }

    private static Scope scope(String text) {
        return Stream.of(Scope.values())
                .filter(scope -> scope.name().equals(text))
                .findAny()
                .orElseThrow(() -> new ConfigException("a restart has no scope " + text));
    }

    private static boolean isIn(Scope scope, boolean reboot, Machine machine) {
        return switch (scope) {
            case ALL -> true;
            case SERVERS -> machine.server();
            case AGENTS -> machine.node() && !(reboot && machine.server());
        };
    }

    private static void require(String name, Scope scope, boolean reboot, ClusterState cluster) {
        Machine machine =
                cluster.findMachine(name)
                        .orElseThrow(() ->
                                new RejectedException(
                                        "no server or real node is named \"%s\"; see `trireme status` and `kubectl get nodes`"
                                                .formatted(name)));
        if (!isIn(scope, reboot, machine)) {
            throw new RejectedException(
                    name
                            + (machine.server()
                                    ? " is a server; leave out --only agents"
                                    : " is not a server; leave out --only servers"));
        }
    }

    private static List<Step> restartSteps(List<Machine> machines, Scope scope) {
        var steps = new ArrayList<Step>();
        for (Machine machine : machines) {
            if (machine.server() && scope != Scope.AGENTS) {
                steps.add(restartServer(machine.name()));
            }
        }
        for (Machine machine : machines) {
            if (machine.node() && scope != Scope.SERVERS) {
                String name = machine.name();
                steps.add(
                        Step.of("restart the agent of " + name, Restarts.ofAgent(name))
                                .skippedIfOff());
            }
        }
        return steps;
    }

    private static Step restartServer(String name) {
        return Step.of("restart the server of " + name, Restarts.ofServer(name));
    }

    private Stream<Step> rebootSteps(Machine machine, List<DrainLoss> forbidden) {
        String name = machine.name();
        if (local && machine.server()) {
            return Stream.of(restartServer(name));
        }
        Task reboot = task(Place.HOST, name, REBOOT).withTimeout(REBOOT_TIMEOUT);
        var losses = Map.of(Cordons.FORBIDDEN_LOSSES, DrainLoss.format(forbidden));
        Task drain = Task.of(Place.CLUSTER, name, DRAIN, losses).withTimeout(DRAIN_TIMEOUT);
        Task uncordon = task(Place.CLUSTER, name, UNCORDON);
        var steps = new ArrayList<Step>();
        steps.add(
                Step.of(
                        "check that " + name + " can reboot",
                        task(Place.HOST, name, CHECK_REBOOT)));
        if (machine.node()) {
            steps.add(Step.of("cordon and drain " + name, drain).undoneBy(uncordon));
        }
        steps.add(Step.of("reboot " + name, machine.server() ? reboot.stoppingServer() : reboot));
        if (machine.node()) {
            steps.add(Step.of("uncordon " + name, uncordon));
        }
        return steps.stream().map(step -> machine.server() ? step : step.skippedIfOff());
    }

    private static Task task(Place place, String machine, String action) {
        return Task.of(place, machine, action, Map.of());
    }

    private List<String> notes(
            List<Machine> machines, boolean reboot, List<DrainLoss> accepted, boolean all) {
        var notes = new ArrayList<String>();
        if (machines.stream().anyMatch(Machine::node)) {
            notes.add(
                    reboot ? "A node that is cordoned now stays cordoned." : "Pods keep running.");
        }
        if (accepted.contains(DrainLoss.UNMANAGED_PODS)) {
            notes.add("Pods without a controller are lost.");
        }
        if (accepted.contains(DrainLoss.EMPTY_DIR_DATA)) {
            notes.add("The data of emptyDir volumes is lost.");
        }
        if (machines.stream().anyMatch(machine -> !machine.server())) {
            notes.add("A worker that is not Ready at its turn is skipped.");
        }
        if (local && all) {
            notes.add("The balancer and hollow nodes of a local cluster are not restarted.");
        }
        return notes;
    }
}

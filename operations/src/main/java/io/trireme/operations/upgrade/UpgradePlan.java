package io.trireme.operations.upgrade;

import com.google.common.collect.Lists;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.ClusterState.Machine;
import io.trireme.operations.Plan;
import io.trireme.operations.Restarts;
import io.trireme.operations.Step;
import io.trireme.operations.Task;
import io.trireme.operations.Task.Place;
import io.trireme.operations.status.UpgradeCheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The plans of an upgrade. Pure.
 *
 * <p>A machine runs the new build beside the installed one until all have been seen to work. Only
 * then is it installed, so going back needs no old package.
 *
 * @param facts by machine; a worker whose agent cannot be upgraded from here has none
 */
record UpgradePlan(Upgrade upgrade, Map<String, MachineFacts> facts) {
    /** The kind of the operations that bring a worker in line that was off. */
    static final String CATCH_UP = "upgrade-catch-up";

    private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(20);
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(30);
    private static final int NAMES_MAX = 10;

    /** The number of machines that download from the servers at once. */
    private static final int COPIES_MAX = 10;

    /**
     * @throws RejectedException if the package does not fit the cluster or a machine
     */
    Plan ofCluster(List<Machine> all, int clusterVersion) {
        requireSupported(clusterVersion);
        var notes = new ArrayList<>(upgrade.packages().stream().map(this::digestNote).toList());
        List<Machine> machines = select(all, notes);
        String summary = "upgrade to " + build().describe();
        if (machines.isEmpty() && clusterVersion == build().newestVersion()) {
            return new Plan(Upgrade.KIND, summary, List.of(), notes);
        }
        String first = all.getFirst().name();
        var steps = new ArrayList<Step>();
        steps.add(
                Step.of(
                        "take a backup on " + first,
                        task(Place.SERVER, first, UpgradeTasks.BACKUP)
                                .withTimeout(BACKUP_TIMEOUT)));
        Lists.partition(machines, COPIES_MAX).forEach(batch -> steps.addAll(prepare(batch)));
        List<Machine> servers = machines.stream().filter(Machine::server).toList();
        servers.forEach(one -> steps.addAll(server(one, one.equals(servers.getFirst()))));
        machines.stream().filter(Machine::node).forEach(one -> steps.addAll(agent(one)));
        servers.forEach(one -> steps.add(confirm(one)));
        machines.forEach(machine -> steps.add(install(machine)));
        steps.add(raise(clusterVersion));
        return new Plan(Upgrade.KIND, summary, steps, notes);
    }

    /** The plan for a worker that was off during the upgrade. */
    Plan ofWorker(Machine worker) {
        var steps = new ArrayList<Step>();
        var notes = new ArrayList<String>();
        for (Machine machine : select(List.of(worker), notes)) {
            steps.addAll(prepare(List.of(machine)));
            steps.addAll(agent(machine));
            steps.add(install(machine));
        }
        return new Plan(
                CATCH_UP,
                "upgrade of %s to %s".formatted(worker.name(), build().describe()),
                steps,
                notes);
    }

    /** The plan for a worker that was off while an upgrade was undone. */
    static Plan ofRollback(Machine worker) {
        String name = worker.name();
        return new Plan(
                CATCH_UP,
                "rollback of " + name,
                Stream.of(
                                Step.of(
                                        "return the agent of " + name + " to the installed build",
                                        task(Place.HOST, name, UpgradeTasks.REVERT_AGENT)),
                                Step.of(
                                        "remove the package from " + name,
                                        task(Place.HOST, name, UpgradeTasks.DISCARD)))
                        .map(Step::skippedIfOff)
                        .toList(),
                List.of());
    }

    private String digestNote(PackageInfo info) {
        return "The package's SHA-256 is %s%s."
                .formatted(
                        info.sha256(), upgrade.others().isEmpty() ? "" : " (" + info.kind() + ")");
    }

    private void requireSupported(int clusterVersion) {
        Build build = build();
        if (UpgradeCheck.isTooOld(build.release())) {
            throw new RejectedException(
                    "%s cannot run beside these servers; the oldest release that can is %s"
                            .formatted(build.release(), UpgradeCheck.OLDEST_PEER));
        }
        if (build.newestVersion() < clusterVersion) {
            throw new RejectedException(
                    "%s supports cluster versions up to %d, and the cluster has version %d; only restoring a backup leads back to it"
                            .formatted(build.release(), build.newestVersion(), clusterVersion));
        }
        if (build.oldestVersion() > clusterVersion) {
            throw new RejectedException(
                    "%s needs cluster version %d or later, and the cluster has version %d; upgrade to a release in between first"
                            .formatted(build.release(), build.oldestVersion(), clusterVersion));
        }
    }

    /** Returns the machines to upgrade, and adds a note for each group of others. */
    private List<Machine> select(List<Machine> all, List<String> notes) {
        var chosen = new ArrayList<Machine>();
        var others = new TreeMap<String, List<String>>();
        var problems = new ArrayList<String>();
        for (Machine machine : all) {
            Optional<MachineFacts> known = Optional.ofNullable(facts.get(machine.name()));
            String group;
            if (known.filter(upgrade::isInstalledOn).isPresent()) {
                group = "Already upgraded";
            } else if (known.isEmpty() || known.get().optedOut()) {
                requireWorker(machine, known.isPresent());
                group =
                        known.isPresent()
                                ? "Opted out, to be upgraded by hand"
                                : "With an agent of another kind, to be upgraded by hand";
            } else {
                known.get()
                        .findMismatch(upgrade.packages(), machine.server())
                        .ifPresent(why -> problems.add(machine.name() + " " + why));
                chosen.add(machine);
                group = machine.ready() ? "" : "Not Ready, to be upgraded when they return";
            }
            others.computeIfAbsent(group, _ -> new ArrayList<>()).add(machine.name());
        }
        if (!problems.isEmpty()) {
            throw new RejectedException(
                    "cannot upgrade with %s: %s"
                            .formatted(
                                    join(
                                            upgrade.packages().stream()
                                                    .map(PackageInfo::kind)
                                                    .toList(),
                                            " and "),
                                    join(problems, "; ")));
        }
        others.remove("");
        others.forEach((group, names) -> notes.add(group + ": " + join(names, ", ") + "."));
        return chosen;
    }

    /** An agent must not be newer than a server, so no server can be left out. */
    private static void requireWorker(Machine machine, boolean optedOut) {
        if (machine.server()) {
            throw new RejectedException(
                    optedOut
                            ? "the server %s has opted out; install the package there and restart it, then repeat this command"
                                    .formatted(machine.name())
                            : "the server %s did not report its installation"
                                    .formatted(machine.name()));
        }
    }

    private static String join(List<String> items, String separator) {
        int more = items.size() - NAMES_MAX;
        return more <= 0
                ? String.join(separator, items)
                : String.join(separator, items.subList(0, NAMES_MAX)) + " and " + more + " more";
    }

    /**
     * Steps run one at a time, so all machines first start their copy, and then each is awaited.
     */
    private List<Step> prepare(List<Machine> machines) {
        // The machines of a local cluster share one copy.
        if (machines.size() == 1
                || facts.values().stream()
                        .anyMatch(one -> one.layout() == MachineFacts.Layout.LOCAL_CLUSTER)) {
            return machines.stream().map(one -> discardable(copy(one))).toList();
        }
        var background = Map.of(UpgradeTasks.BACKGROUND, "true");
        return Stream.concat(
                        machines.stream()
                                .map(one ->
                                        discardable(
                                                on(
                                                        one,
                                                        "start the download on %s",
                                                        copyTask(one, background)))),
                        machines.stream().map(this::copy))
                .toList();
    }

    private Step copy(Machine machine) {
        return on(machine, "copy the package to %s, and verify it", copyTask(machine, Map.of()));
    }

    private static Step discardable(Step step) {
        return step.undoneBy(task(Place.HOST, step.task().machine(), UpgradeTasks.DISCARD));
    }

    private Task copyTask(Machine machine, Map<String, String> more) {
        PackageInfo info = facts.get(machine.name()).findPackage(upgrade.packages()).orElseThrow();
        var arguments = new TreeMap<>(more);
        arguments.put(UpgradeTasks.SHA256, info.sha256());
        arguments.put(UpgradeTasks.BYTES, Long.toString(info.bytes()));
        arguments.put(UpgradeTasks.FORMAT, info.format().name());
        arguments.put(UpgradeTasks.ROLLBACK_SECONDS, Long.toString(upgrade.rollbackSeconds()));
        return Task.of(Place.HOST, machine.name(), UpgradeTasks.PREPARE, arguments)
                .withTimeout(TRANSFER_TIMEOUT);
    }

    /** The first server also leads, while the others could still outvote it. */
    private List<Step> server(Machine machine, boolean first) {
        String name = machine.name();
        var steps = new ArrayList<Step>();
        steps.add(
                on(
                                machine,
                                "run the new build as the server of %s",
                                stopping(name, UpgradeTasks.SERVER))
                        .undoneBy(stopping(name, UpgradeTasks.REVERT_SERVER)));
        if (first) {
            steps.add(
                    on(
                            machine,
                            "make %s the Raft leader, and commit a write",
                            task(Place.CLUSTER, name, UpgradeTasks.LEAD)));
        }
        if (upgrade.check() && machine.node()) {
            steps.add(
                    on(
                            machine,
                            "check %s through its own server",
                            task(Place.SERVER, name, UpgradeTasks.CHECK)));
        }
        return steps;
    }

    private List<Step> agent(Machine machine) {
        String name = machine.name();
        Step restart =
                on(
                                machine,
                                "run the new build as the agent of %s",
                                task(Place.HOST, name, UpgradeTasks.AGENT))
                        .undoneBy(task(Place.HOST, name, UpgradeTasks.REVERT_AGENT));
        return upgrade.check()
                ? List.of(
                        restart,
                        on(machine, "check %s", task(Place.CLUSTER, name, UpgradeTasks.CHECK)))
                : List.of(restart);
    }

    /** It fails on a server that has gone back by itself, and afterwards the server does not. */
    private static Step confirm(Machine server) {
        return on(
                server,
                "confirm the new build on %s",
                task(Place.HOST, server.name(), UpgradeTasks.CONFIRM));
    }

    private static Step install(Machine machine) {
        return on(
                        machine,
                        "install the package on %s",
                        task(Place.HOST, machine.name(), UpgradeTasks.INSTALL)
                                .withTimeout(TRANSFER_TIMEOUT))
                .withoutReturn();
    }

    private Step raise(int clusterVersion) {
        int version = build().newestVersion();
        return Step.of(
                        version > clusterVersion
                                ? "raise the cluster version to " + version
                                : "finish; the cluster version stays " + version,
                        Task.of(
                                Place.CLUSTER,
                                "",
                                UpgradeTasks.RAISE,
                                Map.of(Upgrade.KEY, upgrade.toJson())))
                .withoutReturn();
    }

    private static Step on(Machine machine, String description, Task task) {
        Step step = Step.of(description.replace("%s", machine.name()), task);
        return machine.server() ? step : step.skippedIfOff();
    }

    private static Task stopping(String server, String action) {
        return task(Place.HOST, server, action)
                .stoppingServer()
                .withTimeout(Restarts.SERVER_TIMEOUT);
    }

    private static Task task(Place place, String machine, String action) {
        return Task.of(place, machine, action, Map.of());
    }

    private Build build() {
        return upgrade.target().build();
    }
}

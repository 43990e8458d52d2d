package io.trireme.deploy.life.data;

import io.trireme.chaos.life.check.Observation;
import io.trireme.deploy.life.Feature;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.World;
import io.trireme.store.Members;
import io.trireme.store.ratis.files.DataFolder;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The procedures of docs/runbooks/recovery.md. A round gets only those that its steps excuse, so
 * any other need for an administrator fails the life.
 */
public final class Manual implements Feature {
    /** Longer than a self-repair waits for a quorum and for a crashed learner. */
    private static final Duration PATIENCE = Duration.ofSeconds(75);

    /** The remedies, each including the earlier ones. */
    enum Remedy {
        NONE,
        RESTART,
        REJOIN,
        RECOVER
    }

    private final World world;
    private final Commands commands;
    private Remedy allowed = Remedy.NONE;
    private Optional<Duration> waitingSince = Optional.empty();
    private boolean revived;
    private Duration roundStart = Duration.ZERO;

    public Manual(World world) {
        this.world = world;
        this.commands = new Commands(world);
    }

    void allow(Remedy remedy) {
        allowed = allows(remedy) ? allowed : remedy;
    }

    private boolean allows(Remedy remedy) {
        return allowed.compareTo(remedy) >= 0;
    }

    /** Notes that a step has abandoned the history since the round began. */
    void abandon(String step) {
        world.observe(new Observation.PossibleLoss(step, roundStart, world.now()));
    }

    /**
     * A reverted majority can revive a replaced cluster, which takes writes until it reaches its
     * successor.
     */
    void revertMajority() {
        abandon("revert");
        allow(Remedy.RECOVER);
        revived = true;
    }

    /** A restored cluster has higher revisions than the one that it replaces. */
    Optional<ServerProcess> findLeader() {
        return world.readyServers().stream()
                .filter(ServerProcess::leads)
                .max(Comparator.comparing(one -> one.store().status().revision()));
    }

    @Override
    public void start(ServerProcess server) {
        if (allowed == Remedy.NONE
                && DataFolder.existing(server.config().dataDir())
                        .record()
                        .interruptedRepair()
                        .isPresent()) {
            world.observe(
                    new Observation.Unrecovered(server.name() + " has set intact data aside"));
        }
    }

    @Override
    public void repair() throws IOException {
        waitingSince = waitingSince.or(() -> Optional.of(world.now()));
        boolean overdue = world.now().compareTo(waitingSince.get().plus(PATIENCE)) > 0;
        var replaced = new ArrayList<Machine>();
        for (Machine machine : world.members()) {
            String failure = machine.serverUnit().findFailure().map(Throwable::toString).orElse("");
            if (failure.contains("may be the last copy of acknowledged writes")) {
                world.observe(new Observation.LossReport(world.now(), failure));
            }
            if (revived && failure.contains("was replaced by a recovery or restore")) {
                abandon("revert");
                world.observe(new Observation.LossReport(world.now(), failure));
            }
            Optional<ServerProcess> leader = findLeader();
            if (allows(Remedy.REJOIN)
                    && leader.isPresent()
                    && !follows(machine, leader.get())
                    && (overdue
                            || !Commands.isInstalled(machine)
                            || failure.contains("leave --force"))) {
                if (remove(machine, leader.get())) {
                    commands.wipe(machine);
                    replaced.add(machine);
                }
            } else if (allows(Remedy.RESTART) && Commands.isInstalled(machine)) {
                machine.serverUnit().start();
            }
        }
        // No server can join while there is a learner, or a voter that does not respond.
        for (Machine machine : replaced) {
            Optional<ServerProcess> leader = findLeader();
            if (leader.isPresent()) {
                world.administrator()
                        .run(
                                "join " + machine,
                                machine,
                                () -> commands.join(machine, leader.get().machine()));
            }
        }
        if (overdue && allows(Remedy.RECOVER) && findLeader().isEmpty()) {
            world.feature(Disasters.class).rescue();
        }
        waitingSince = waitingSince.filter(_ -> !overdue);
    }

    private boolean remove(Machine machine, ServerProcess leader) {
        Optional<Members.Member> listed = findListed(machine, leader);
        return listed.isEmpty()
                || world.administrator()
                        .run(
                                "member remove " + machine,
                                () ->
                                        commands.change(
                                                leader.machine(),
                                                "remove",
                                                machine.name(),
                                                listed.get().address()));
    }

    private static Optional<Members.Member> findListed(Machine machine, ServerProcess leader) {
        return leader.store().members().all().stream()
                .filter(one -> one.id().equals(machine.name()))
                .findFirst();
    }

    private static boolean follows(Machine machine, ServerProcess leader) {
        return findListed(machine, leader)
                        .filter(one ->
                                !one.learner()
                                        && one.address().equals(Commands.peerAddress(machine)))
                        .isPresent()
                && machine.findServer()
                        .filter(one ->
                                one.isReady()
                                        && one.config()
                                                .clusterId()
                                                .equals(leader.config().clusterId()))
                        .isPresent();
    }

    @Override
    public List<Observation.OperationResult> results() {
        var views = new TreeMap<String, String>();
        world.servers()
                .forEach(one ->
                        views.put(
                                one.name(),
                                one.config().clusterId() + " " + one.store().members().all()));
        return List.of(
                new Observation.OperationResult(
                        "the membership",
                        findLeader()
                                .filter(leader ->
                                        world.members().stream()
                                                .allMatch(one -> follows(one, leader)))
                                .isPresent(),
                        views));
    }

    @Override
    public void observe() {
        allowed = Remedy.NONE;
        waitingSince = Optional.empty();
        roundStart = world.now();
        revived = false;
    }
}

package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.LossReport;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.scenario.ScenarioFailure;
import io.trireme.chaos.targets.LocalMachine;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The work after one round's faults have healed: whatever the messages and the manual ask for. */
final class Administrator {
    /** The time for which a server gets to recover by itself. */
    private static final Duration GRACE = Duration.ofSeconds(60);

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);
    private static final int REPEATS_MAX = 3;

    private final Site site;
    private final StepContext context;
    private final Terminal terminal;
    private final Members members;
    private final List<String> remedies = new ArrayList<>();
    private long lastRemedyNanos = System.nanoTime();
    private long lastLeaderNanos = System.nanoTime();

    Administrator(Site site, StepContext context) {
        this.site = site;
        this.context = context;
        this.terminal = site.terminal(context);
        this.members = new Members(site, terminal);
    }

    /**
     * @throws IOException if the cluster is stuck
     */
    void heal() throws IOException, InterruptedException {
        Retries.require(Retries.PATIENCE.multipliedBy(2), this::healServers);
        while (!site.deferred().isEmpty()) {
            Retries.require(site.deferred().remove());
        }
        Retries.require(
                Operations.TIMEOUT,
                () -> {
                    healServers();
                    endOperation();
                });
        site.suspects().clear();
        if (!site.repeats().isEmpty()) {
            site.repeats().remove().run();
            heal();
        }
    }

    private void healServers() throws IOException, InterruptedException {
        site.cluster().requireSupervised();
        List<LocalMachine> stopped =
                site.cluster().servers().stream()
                        .filter(machine -> machine.server().hasGivenUp())
                        .toList();
        for (LocalMachine machine : stopped) {
            if (!site.suspects().contains(machine)) {
                throw new ScenarioFailure(
                        machine
                                + " has stopped for good, although no step harmed its data: "
                                + machine.server().lastMessage());
            }
        }
        Optional<Map<String, JsonNode>> found = site.api().findMembers();
        if (found.isEmpty()) {
            regainQuorum(stopped);
            throw new IOException("no server leads the store");
        }
        lastLeaderNanos = System.nanoTime();
        for (LocalMachine machine : stopped) {
            replace(machine, machine.server().lastMessage());
        }
        var problems = new ArrayList<String>();
        for (LocalMachine machine : site.cluster().servers()) {
            try {
                healMember(machine, Optional.ofNullable(found.get().get(machine.name())));
            } catch (IOException e) {
                problems.add(e.getMessage());
            }
        }
        Retries.expect(problems.isEmpty(), String.join("; ", problems));
    }

    private void healMember(LocalMachine machine, Optional<JsonNode> member)
            throws IOException, InterruptedException {
        if (Members.isJoining(machine)) {
            try {
                members.admit(machine);
            } catch (IOException e) {
                if (member.isEmpty() && members.find(machine).isPresent()) {
                    // It has just been added, and needs time to become ready.
                    lastRemedyNanos = System.nanoTime();
                } else if (hasPassed(GRACE, lastRemedyNanos) && hasChangedDisks()) {
                    replace(machine, e.getMessage());
                }
                throw e;
            }
        } else if (member.filter(
                        one ->
                                !one.path("address")
                                        .asString("")
                                        .equals(machine.peer().getAuthority()))
                .isPresent()) {
            // The only server records its address by itself, shortly after it has become ready.
            Retries.expect(
                    site.cluster().servers().size() > 1,
                    machine + " has not recorded its new address");
            Terminal.requireSuccess(
                    terminal.typeOn(machine, "set-address " + machine.peer().getHost()));
        } else if (member.filter(one -> !Members.isLearner(one)).isEmpty()) {
            if (hasPassed(GRACE, lastRemedyNanos)
                    && hasChangedDisks()
                    && has(StepTypes.JOIN, StepTypes.LEAVE, StepTypes.REPLACE, StepTypes.RECOVER)) {
                replace(machine, "an older disk has undone its addition");
            }
            throw new IOException(machine + " is no voter");
        }
        site.api().requireReady(machine);
    }

    private void replace(LocalMachine machine, String reason)
            throws IOException, InterruptedException {
        members.remove(machine);
        note("replace " + machine, reason);
        if (reason.contains("may be the last copy of acknowledged writes")) {
            context.observe(new LossReport(context.now(), reason));
        }
        members.reinstall(machine);
    }

    /**
     * A quorum is lost for good only if a step has changed disks, and a server lacks its data as a
     * result.
     */
    private void regainQuorum(List<LocalMachine> stopped) throws IOException, InterruptedException {
        List<LocalMachine> survivors =
                site.cluster().serversExcept(stopped).stream()
                        .filter(machine -> !Members.isJoining(machine))
                        .toList();
        if (!hasChangedDisks()
                || survivors.size() == site.cluster().servers().size()
                || !(survivors.isEmpty() || hasPassed(ELECTION_TIMEOUT, lastLeaderNanos))
                || !hasPassed(ELECTION_TIMEOUT, lastRemedyNanos)) {
            return;
        }
        note(
                "recover or restore the cluster",
                stopped.isEmpty() ? "it has no quorum" : stopped.getFirst().server().lastMessage());
        if (survivors.isEmpty() || !new Recover(site).recover(terminal, survivors.getFirst())) {
            new Restore(site).restore(terminal);
        }
        lastRemedyNanos = System.nanoTime();
    }

    private void endOperation() throws IOException, InterruptedException {
        Optional<JsonNode> operation = site.api().findActiveOperation();
        if (operation.isPresent()) {
            if (Operations.isPaused(operation.get())) {
                note(
                        "resume the operation",
                        operation.get().at("/progress/current/detail").asString(""));
                terminal.type("operation resume");
            }
            throw new IOException("the operation does not end: " + operation.get());
        }
    }

    private void note(String remedy, String reason) {
        if (Collections.frequency(remedies, remedy) == REPEATS_MAX) {
            throw new ScenarioFailure("it does not help to " + remedy + ": " + reason);
        }
        remedies.add(remedy);
        lastRemedyNanos = System.nanoTime();
        context.log(remedy + ": " + reason);
    }

    private boolean hasChangedDisks() {
        return has(StepTypes.REVERT, StepTypes.DISK_DAMAGED, StepTypes.DISK_MISSING);
    }

    private boolean has(StepType... types) {
        return !Collections.disjoint(context.round().types(), List.of(types));
    }

    private static boolean hasPassed(Duration time, long sinceNanos) {
        return System.nanoTime() - sinceNanos > time.toNanos();
    }
}

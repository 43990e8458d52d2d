package io.trireme.protection.volume;

import io.trireme.config.admin.RejectedException;
import io.trireme.protection.volume.ClaimStatus.Data;
import io.trireme.protection.volume.VolumeRequest.Verb;
import io.trireme.protection.volume.VolumeTask.Kind;
import io.trireme.protection.volume.VolumeTask.Part;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Turns one request into tasks, or says why it cannot be done. It changes nothing. */
final class RequestPlanner {
    private final VolumeRequest request;
    private final Inventory inventory;
    private final List<ClaimStatus> claims;
    private final Instant now;
    private final List<VolumeTask> tasks = new ArrayList<>();
    private final List<String> effects = new ArrayList<>();
    private final List<String> omissions = new ArrayList<>();

    RequestPlanner(
            VolumeRequest request, Inventory inventory, List<ClaimStatus> claims, Instant now) {
        this.request = request;
        this.inventory = inventory;
        this.claims = claims;
        this.now = now;
    }

    /**
     * @throws RejectedException if the one claim that the request names can get no task
     */
    VolumeRequest.Plan plan() {
        if (!request.claim().isEmpty()) {
            plan(requireClaim());
        } else if (request.verb() != Verb.BACKUP && request.verb() != Verb.REPLACE) {
            throw new RejectedException("name a claim");
        } else {
            for (ClaimStatus claim : claims) {
                try {
                    if (request.verb() == Verb.REPLACE
                            ? claim.data() != Data.PRESENT
                            : claim.interval().isPresent()) {
                        plan(claim);
                    }
                } catch (RejectedException e) {
                    omissions.add(e.getMessage());
                }
            }
        }
        return new VolumeRequest.Plan(tasks, effects, omissions);
    }

    private ClaimStatus requireClaim() {
        return findClaim(request.claim())
                .orElseThrow(() ->
                        new RejectedException(
                                "the namespace %s has no claim %s with a local volume; see `trireme volume list`"
                                        .formatted(request.namespace(), request.claim())));
    }

    private Optional<ClaimStatus> findClaim(String name) {
        String key = request.namespace() + "/" + name;
        return claims.stream().filter(claim -> claim.key().equals(key)).findFirst();
    }

    private void plan(ClaimStatus claim) {
        switch (request.verb()) {
            case BACKUP -> backUp(claim);
            case CANCEL -> cancel(claim);
            case RESTORE, REPLACE, MOVE -> {
                if (!request.newClaim().isEmpty()) {
                    restoreAs(claim);
                } else if (claim.filling()) {
                    follow(claim);
                } else if (request.verb() == Verb.MOVE) {
                    move(claim);
                } else if (request.verb() == Verb.RESTORE) {
                    restore(claim);
                } else {
                    replace(claim);
                }
            }
        }
    }

    private void backUp(ClaimStatus claim) {
        if (tasks.stream().noneMatch(task -> task.has(claim.volume()))) {
            if (claim.filling()) {
                throw busy(claim);
            }
            requireData(claim);
            var group = BackupPlan.group(claim, claims, inventory.users(claim.namespace()));
            add(
                    Kind.BACKUP,
                    claim.node(),
                    claim.node(),
                    group.stream().map(ClaimStatus::part).toList());
        }
    }

    private void cancel(ClaimStatus claim) {
        VolumeTask task =
                claim.task()
                        .filter(one -> one.active() && inventory.isCancelable(one))
                        .orElseThrow(() ->
                                new RejectedException(
                                        claim.key() + " has no task that can be canceled"));
        tasks.add(task);
    }

    /** A command that is typed twice waits for the first one's task. */
    private void follow(ClaimStatus claim) {
        VolumeTask task = claim.task().orElseThrow();
        Kind asked =
                request.newClaim().isEmpty() ? Kind.valueOf(request.verb().name()) : Kind.CLONE;
        boolean otherCopy = task.part().copy().filter(copy -> !isAskedFor(copy)).isPresent();
        if (task.kind() != asked
                || !(request.target().isEmpty() || request.target().equals(task.target()))
                || otherCopy) {
            throw busy(claim);
        }
        effects.add(claim.key() + " already has this task, which goes on.");
        tasks.add(task);
    }

    private boolean isAskedFor(Copy copy) {
        return copy.snapshot().startsWith(request.copy())
                && request.time().filter(copy.time()::isAfter).isEmpty();
    }

    private static RejectedException busy(ClaimStatus claim) {
        return new RejectedException(
                "%s is being restored or moved; wait, or run `trireme volume cancel %s`"
                        .formatted(claim.key(), claim.arguments()));
    }

    private void move(ClaimStatus claim) {
        if (request.target().equals(claim.node()) && claim.data() == Data.PRESENT) {
            effects.add(claim.key() + " is on " + claim.node() + " already.");
            return;
        }
        if (claim.alsoOn().contains(request.target()) && claim.data() != Data.NODE_NOT_READY) {
            effects.add(
                    "%s uses the data that %s has from an earlier time."
                            .formatted(claim.key(), request.target()));
            explainStop(claim);
            add(
                    Kind.ADOPT,
                    claim.node(),
                    requireTarget(claim, request.target()),
                    List.of(claim.part()));
            return;
        }
        requireData(claim);
        String target = requireTarget(claim, request.target());
        effects.add(
                "%s moves from %s to %s, with all of its data."
                        .formatted(claim.key(), claim.node(), target));
        explainStop(claim);
        add(Kind.MOVE, claim.node(), target, List.of(claim.part()));
    }

    private void restore(ClaimStatus claim) {
        if (claim.data() != Data.MISSING) {
            requireData(claim);
        }
        Copy copy = chooseCopy(claim);
        String target = requireTarget(claim, targetOr(claim.node()));
        List<ClaimStatus> siblings = siblings(claim);
        if (!siblings.isEmpty()) {
            throw new RejectedException(
                    "a pod uses %s together with %s, and must not start on data of two instants. Scale its workload to zero, and restore each claim with --to-time %s"
                            .formatted(claim.key(), siblings.getFirst().key(), copy.time()));
        }
        effects.add(
                "%s returns to %s. It will be on %s, and loses all later changes."
                        .formatted(claim.key(), describe(copy), target));
        explainStop(claim);
        add(Kind.RESTORE, claim.node(), target, List.of(claim.part().with(copy)));
    }

    private void restoreAs(ClaimStatus claim) {
        Optional<ClaimStatus> existing = findClaim(request.newClaim());
        if (existing.filter(ClaimStatus::filling).isPresent()) {
            follow(existing.get());
            return;
        }
        Copy copy = chooseCopy(claim);
        String target = requireTarget(claim, targetOr(claim.node()));
        var part =
                new Part(
                        "pvc-" + UUID.randomUUID(),
                        claim.namespace(),
                        request.newClaim(),
                        Optional.empty(),
                        Optional.of(copy));
        effects.add(
                "The new claim %s on %s gets %s. %s does not change."
                        .formatted(part.claimKey(), target, describe(copy), claim.key()));
        add(Kind.CLONE, target, target, List.of(part));
    }

    private void replace(ClaimStatus claim) {
        if (claim.data() == Data.PRESENT) {
            throw new RejectedException(
                    "%s is not lost: %s is ready, and has its data. To go back to a copy, leave out --lost"
                            .formatted(claim.key(), claim.node()));
        }
        if (!claim.alsoOn().isEmpty() && request.target().isEmpty()) {
            throw new RejectedException(
                    "%1$s has data of %2$s, which may be newer than any copy. To use it, run `trireme volume move %3$s --to %1$s`; to restore a copy all the same, name a node with --to"
                            .formatted(claim.alsoOn().getFirst(), claim.key(), claim.arguments()));
        }
        Copy copy = chooseCopy(claim);
        String target = request.target().isEmpty() ? "" : requireTarget(claim, request.target());
        effects.add(
                "%s gets %s, and loses all later changes.".formatted(claim.key(), describe(copy)));
        if (claim.data() != Data.MISSING && !request.claim().isEmpty()) {
            effects.add(
                    "Its pods on %s are deleted without waiting for that machine, so make sure that it is off."
                            .formatted(claim.node()));
        }
        add(Kind.REPLACE, claim.node(), target, List.of(claim.part().with(copy)));
    }

    private String targetOr(String node) {
        return request.target().isEmpty() ? node : request.target();
    }

    private void add(Kind kind, String node, String target, List<Part> parts) {
        int awaited =
                kind == Kind.REPLACE && request.claim().isEmpty()
                        ? inventory.countNodesAt(parts.getFirst().copy().orElseThrow().time())
                        : 0;
        tasks.add(
                VolumeTask.begin(
                        inventory.state().clusterId(), kind, now, node, target, awaited, parts));
    }

    private static void requireData(ClaimStatus claim) {
        String reason =
                switch (claim.data()) {
                    case PRESENT -> "";
                    case MISSING -> "%s lacks the data of %s";
                    case UNKNOWN -> "the agent of %s has not reported %s; join or upgrade it";
                    case NODE_NOT_READY -> "%s, which has %s, is not ready";
                    case NODE_DELETED -> "%s, which had %s, was deleted";
                };
        if (!reason.isEmpty()) {
            throw new RejectedException(
                    reason.formatted(claim.node(), claim.key())
                            + ". If the data is lost, run `trireme volume restore %s --lost`"
                                    .formatted(claim.arguments()));
        }
    }

    private String requireTarget(ClaimStatus claim, String node) {
        JsonNode found =
                inventory
                        .findNode(node)
                        .orElseThrow(() -> new RejectedException("there is no node " + node));
        if (!inventory.workingNodes().contains(node)) {
            throw new RejectedException(
                    node
                            + " is not ready, or its agent is of an earlier release; choose another with --to");
        } else if (!inventory.fits(claim.volume(), node)) {
            throw new RejectedException(
                    node + " keeps its volumes in another directory than " + claim.node());
        } else if (found.at("/spec/unschedulable").asBoolean(false) && !node.equals(claim.node())) {
            throw new RejectedException(
                    node + " is cordoned, so no pod could use the volume there");
        }
        return node;
    }

    private Copy chooseCopy(ClaimStatus claim) {
        return claim.copies().reversed().stream()
                .filter(this::isAskedFor)
                .findFirst()
                .orElseThrow(() ->
                        new RejectedException(
                                claim.copies().isEmpty()
                                        ? claim.key() + " has no copy"
                                        : "%s has no such copy; see `trireme volume list %s`"
                                                .formatted(claim.key(), claim.arguments())));
    }

    private String describe(Copy copy) {
        String text =
                "its copy %s of %s"
                        .formatted(copy.shortId(), copy.time().truncatedTo(ChronoUnit.SECONDS));
        Duration age = Duration.between(copy.time(), request.time().orElse(now));
        return "%s, %d min %s"
                .formatted(
                        text,
                        age.toMinutes(),
                        request.time()
                                .map(time -> "before " + time.truncatedTo(ChronoUnit.SECONDS))
                                .orElse("old"));
    }

    private List<ClaimStatus> siblings(ClaimStatus claim) {
        return BackupPlan.group(claim, claims, inventory.users(claim.namespace())).stream()
                .filter(other -> !other.equals(claim))
                .toList();
    }

    private void explainStop(ClaimStatus claim) {
        for (ClaimUser user : inventory.users(claim.namespace())) {
            if (!user.claims().contains(claim.claim())) {
                continue;
            } else if (!user.controlled()) {
                throw new RejectedException(
                        "the pod %s uses %s, and no controller would create it again; delete it first"
                                .formatted(user.name(), claim.key()));
            }
            effects.add(
                    "The pod %s is deleted, and its successor waits for the data."
                            .formatted(user.name()));
        }
        for (ClaimStatus other : siblings(claim)) {
            effects.add(
                    "Its pods also use %s, and run again only once that has moved too."
                            .formatted(other.key()));
        }
        if (claim.data() == Data.PRESENT) {
            effects.add(
                    "%s keeps the present files like those of a deleted volume, by default for 24 hours."
                            .formatted(claim.node()));
        }
    }
}

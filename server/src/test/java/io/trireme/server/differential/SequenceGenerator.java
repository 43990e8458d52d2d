package io.trireme.server.differential;

import static io.trireme.server.differential.Kind.BUDGET;
import static io.trireme.server.differential.Kind.CLAIM;
import static io.trireme.server.differential.Kind.DAEMON_SET;
import static io.trireme.server.differential.Kind.DEPLOYMENT;
import static io.trireme.server.differential.Kind.ENDPOINT_SLICE;
import static io.trireme.server.differential.Kind.JOB;
import static io.trireme.server.differential.Kind.POD;
import static io.trireme.server.differential.Kind.REPLICA_SET;
import static io.trireme.server.differential.Kind.REVISION;
import static io.trireme.server.differential.Kind.SERVICE;
import static io.trireme.server.differential.Kind.STATEFUL_SET;
import static io.trireme.server.differential.Kind.VOLUME;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The generator of a seed's sequence: the life of one workload, or of some volumes and claims. */
final class SequenceGenerator {
    private static final int CHANGES = 7;

    private final RandomGenerator random;
    private final Kind subject;
    private final Manifests manifests;
    private final List<Step> steps = new ArrayList<>();

    private SequenceGenerator(int seed) {
        random = new SplittableRandom(seed);
        subject =
                pick(
                        DEPLOYMENT,
                        DEPLOYMENT,
                        DAEMON_SET,
                        DAEMON_SET,
                        STATEFUL_SET,
                        STATEFUL_SET,
                        JOB,
                        JOB,
                        REPLICA_SET,
                        VOLUME);
        manifests = new Manifests(random, subject);
    }

    static Sequence generate(int seed) {
        var generator = new SequenceGenerator(seed);
        if (generator.subject == VOLUME) {
            generator.addVolumeSteps();
        } else {
            generator.addWorkloadSteps();
        }
        return new Sequence(seed, generator.subject, List.copyOf(generator.steps));
    }

    private void addWorkloadSteps() {
        if (random.nextInt(4) == 0) {
            steps.add(Steps.create(SERVICE, manifests.service()));
        }
        if (random.nextInt(4) == 0) {
            steps.add(Steps.create(BUDGET, manifests.budget()));
        }
        steps.add(Steps.create(subject, manifests.workload()));
        steps.add(Steps.ALL_PODS);
        for (int i = 0; i < CHANGES; i++) {
            addChange();
            steps.addAll(
                    pick(
                            List.of(),
                            List.of(Steps.ONE_POD),
                            List.of(Steps.ALL_PODS),
                            List.of(Steps.ALL_PODS)));
        }
        // Kubernetes takes over a minute to delete the pods of a deleted node.
        steps.add(random.nextInt(50) == 0 ? Steps.deleteNode(index()) : deleteWorkload());
        steps.add(Steps.ALL_PODS);
    }

    private void addChange() {
        int choice = random.nextInt(100);
        if (choice < 35) {
            steps.add(subject == JOB ? Steps.exitPod(index(), pick(0, 0, 0, 1, 42)) : release());
        } else if (choice < 55) {
            steps.add(subject == DAEMON_SET && choice < 48 ? nodeChange() : edit());
        } else if (choice < 72) {
            steps.add(podChange());
        } else if (choice < 85) {
            steps.add(nodeChange());
        } else if (choice < 90) {
            steps.add(deleteWorkload());
            steps.add(inNewSecond(Steps.create(subject, manifests.workload())));
        } else {
            steps.add(otherChange());
        }
    }

    private Step release() {
        String version = manifests.version();
        var edit = Steps.edit(subject, manifests.template(version));
        return new Step(Step.Type.EDIT_IN_NEW_SECOND, "release " + version, edit.action());
    }

    private static Step inNewSecond(Step step) {
        return new Step(Step.Type.EDIT_IN_NEW_SECOND, step.text(), step.action());
    }

    private Step edit() {
        String spec = manifests.edit();
        var edit = Steps.edit(subject, spec);
        // A StatefulSet gives up the pods outside its ordinals, however few others are available.
        return subject == STATEFUL_SET && spec.matches("'(replicas|ordinals)'.*")
                ? new Step(Step.Type.DISRUPTION, edit.text(), edit.action())
                : inNewSecond(edit);
    }

    private Step deleteWorkload() {
        var delete = Steps.delete(subject, "w", pick("Background", "Foreground", "Orphan"));
        // Kubernetes creates the revision of a terminating StatefulSet again, and would orphan it.
        return new Step(
                delete.type(),
                delete.text(),
                side ->
                        side.state().all(STATEFUL_SET).stream().anyMatch(Fields::terminating)
                                ? Step.SKIPPED
                                : delete.action().take(side));
    }

    private Step podChange() {
        int pod = index();
        return switch (random.nextInt(6)) {
            case 0 -> Steps.deletePod(pod, pick(0, 30));
            case 1, 2 -> Steps.evictPod(pod);
            case 3 -> Steps.exitPod(pod, pick(0, 1, 1));
            // A Job's choice among pods that are not ready is not determined.
            case 4 -> subject == JOB ? Steps.exitPod(pod, 1) : Steps.toggleReadiness(pod);
            default -> Steps.toggleLabel(pod);
        };
    }

    private Step nodeChange() {
        int node = index();
        return switch (random.nextInt(8)) {
            case 0, 1, 2 -> Steps.toggleTaint(node, "NoSchedule");
            case 3, 4 -> Steps.toggleTaint(node, "NoExecute");
            case 5, 6 -> Steps.toggleHealth(node, random.nextInt(4) == 0);
            default -> pick(Steps.addNode(), Steps.togglePool(node), Steps.toggleCordon(node));
        };
    }

    private Step otherChange() {
        Kind dependent =
                switch (subject) {
                    case DEPLOYMENT -> REPLICA_SET;
                    case STATEFUL_SET -> pick(CLAIM, REVISION);
                    case DAEMON_SET -> REVISION;
                    default -> ENDPOINT_SLICE;
                };
        return pick(
                Steps.deleteDependent(dependent, index(), "Background"),
                Steps.deleteDependent(dependent, index(), pick("Foreground", "Orphan")),
                Steps.edit(subject, subject == JOB ? "'backoffLimit':0" : "'minReadySeconds':0"),
                Steps.create(SERVICE, manifests.service()),
                Steps.delete(SERVICE, "w", "Background"),
                Steps.create(BUDGET, manifests.budget()),
                Steps.edit(SERVICE, "'publishNotReadyAddresses':" + random.nextBoolean()));
    }

    private void addVolumeSteps() {
        for (int i = 0; i < 2 * CHANGES; i++) {
            String volume = "$-" + random.nextInt(4);
            String claim = "claim" + random.nextInt(3);
            steps.add(
                    switch (random.nextInt(i < 4 ? 6 : 12)) {
                        case 0, 1, 2 ->
                                unlessClaimsCompete(
                                        Steps.create(VOLUME, manifests.volume(volume, claim)));
                        case 3, 4, 5 -> Steps.create(CLAIM, manifests.claim(claim, volume));
                        case 6, 7 -> Steps.delete(CLAIM, claim, "Background");
                        case 8 -> Steps.delete(VOLUME, volume, "Background");
                        case 9 -> unlessClaimsCompete(Steps.freeVolume(volume));
                        case 10 -> Steps.create(POD, manifests.podWithClaim(claim));
                        default -> pick(Steps.deletePod(0, 30), Steps.exitPod(0, 0));
                    });
            steps.add(Steps.ALL_PODS);
        }
    }

    /** It is not determined which of several waiting claims gets a volume. */
    private static Step unlessClaimsCompete(Step step) {
        return new Step(
                step.type(),
                step.text(),
                side -> {
                    long waiting =
                            side.state().all(CLAIM).stream()
                                    .filter(one ->
                                            Fields.text(one, "/status/phase").equals("Pending"))
                                    .count();
                    return waiting > 1 ? Step.SKIPPED : step.action().take(side);
                });
    }

    private int index() {
        return random.nextInt(12);
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

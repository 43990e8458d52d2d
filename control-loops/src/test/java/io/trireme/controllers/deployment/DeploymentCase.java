package io.trireme.controllers.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.DeploymentStrategy;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.trireme.controllers.Words;
import io.trireme.controllers.deployment.DeploymentAction.UpdateStatus;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A Deployment and its ReplicaSets in the words of the tables; {@code steps.txt} explains them. */
record DeploymentCase(Deployment deployment, List<ReplicaSet> sets, boolean oldPodsRemain) {
    static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

    static DeploymentCase of(String deployment, String sets) {
        Words words = Words.of(deployment);
        int replicas = Integer.parseInt(words.first());
        Deployment before = deployment(words, words.number("was", replicas));
        List<ReplicaSet> owned =
                Words.of(sets).all().stream().map(set -> set(before, set)).toList();
        Deployment present = deployment(words, replicas);
        if (!owned.isEmpty()) {
            begin(
                    present,
                    Revisions.max(owned),
                    words.find("reason").orElse("NewReplicaSetCreated"));
        }
        var state = new DeploymentCase(present, owned, words.has("old-pods"));
        return words.has("second-look") ? state.withStatusWritten() : state;
    }

    DeploymentPlan plan() {
        return planAt(NOW);
    }

    DeploymentPlan planAt(Instant now) {
        return DeploymentPlan.of(deployment, sets, oldPodsRemain, ReconcileTime.at(now));
    }

    DeploymentCase withStatusWritten() {
        DeploymentStatus status = onlyAction(plan(), UpdateStatus.class).status();
        return new DeploymentCase(
                new DeploymentBuilder(deployment).withStatus(status).build(), sets, oldPodsRemain);
    }

    static <A extends DeploymentAction> A onlyAction(DeploymentPlan plan, Class<A> kind) {
        List<A> found = plan.actions().stream().filter(kind::isInstance).map(kind::cast).toList();
        assertEquals(1, found.size(), () -> kind.getSimpleName() + " in " + plan.actions());
        return found.getFirst();
    }

    private static Deployment deployment(Words words, int replicas) {
        Deployment deployment = plain(replicas, words.number("image", 1));
        var spec = deployment.getSpec();
        var rolling = spec.getStrategy().getRollingUpdate();
        words.find("surge").map(DeploymentCase::intOrString).ifPresent(rolling::setMaxSurge);
        words.find("unavailable")
                .map(DeploymentCase::intOrString)
                .ifPresent(rolling::setMaxUnavailable);
        if (words.has("recreate")) {
            spec.setStrategy(new DeploymentStrategy(null, "Recreate"));
        }
        spec.setPaused(words.has("paused"));
        spec.setRevisionHistoryLimit(words.number("history", 10));
        spec.setProgressDeadlineSeconds(words.number("deadline", 600));
        if (words.has("going")) {
            deployment.getMetadata().setDeletionTimestamp("2026-01-01T00:09:00Z");
        }
        return deployment;
    }

    static Deployment plain(int replicas, int image) {
        return new DeploymentBuilder()
                .withNewMetadata()
                .withName("web")
                .withNamespace("shop")
                .withUid("d1")
                .withGeneration(1L)
                .withResourceVersion("10")
                .endMetadata()
                .withNewSpec()
                .withReplicas(replicas)
                .withNewSelector()
                .addToMatchLabels("app", "web")
                .endSelector()
                .withProgressDeadlineSeconds(600)
                .withRevisionHistoryLimit(10)
                .withNewStrategy()
                .withType("RollingUpdate")
                .withNewRollingUpdate()
                .withMaxSurge(new IntOrString("25%"))
                .withMaxUnavailable(new IntOrString("25%"))
                .endRollingUpdate()
                .endStrategy()
                .withNewTemplate()
                .withNewMetadata()
                .addToLabels("app", "web")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .withImage("img:" + image)
                .endContainer()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }

    private static IntOrString intOrString(String value) {
        return value.endsWith("%")
                ? new IntOrString(value)
                : new IntOrString(Integer.valueOf(value));
    }

    /** Gives it the revision annotation and a Progressing condition, as after its first step. */
    private static void begin(Deployment deployment, long revision, String reason) {
        deployment
                .getMetadata()
                .setAnnotations(
                        Map.of("deployment.kubernetes.io/revision", Long.toString(revision)));
        deployment.setStatus(new DeploymentStatus());
        if (!reason.equals("none")) {
            var progressing =
                    Conditions.of("Progressing", "True", reason, "m", NOW.minusSeconds(1));
            deployment.getStatus().setConditions(List.of(progressing));
        }
    }

    private static ReplicaSet set(Deployment sizedFor, String word) {
        int[] numbers = Stream.of(word.split("[:/]", -1)).mapToInt(Integer::parseInt).toArray();
        int image = numbers[0];
        int replicas = numbers[1];
        int available = numbers[2];
        ReplicaSet fresh =
                DeploymentPlan.newReplicaSet(
                        new DeploymentState(plain(replicas, image), List.of()));
        return new ReplicaSetBuilder(fresh)
                .editMetadata()
                .withUid("uid-" + image)
                .withGeneration(1L)
                .withCreationTimestamp("2026-01-01T00:0" + image + ":00Z")
                .withAnnotations(
                        Revisions.withSizes(
                                fresh.getMetadata().getAnnotations(), ReplicaBounds.of(sizedFor)))
                .addToAnnotations("deployment.kubernetes.io/revision", Integer.toString(image))
                .endMetadata()
                .editSpec()
                .withReplicas(replicas)
                .endSpec()
                .withNewStatus()
                .withReplicas(replicas)
                .withReadyReplicas(available)
                .withAvailableReplicas(available)
                .withTerminatingReplicas(0)
                .withObservedGeneration(1L)
                .endStatus()
                .build();
    }
}

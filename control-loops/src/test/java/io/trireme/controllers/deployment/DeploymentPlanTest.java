package io.trireme.controllers.deployment;

import static io.trireme.controllers.deployment.DeploymentCase.onlyAction;
import static io.trireme.controllers.deployment.DeploymentCase.plain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.trireme.controllers.Words;
import io.trireme.controllers.deployment.DeploymentAction.Annotate;
import io.trireme.controllers.deployment.DeploymentAction.CreateReplicaSet;
import io.trireme.controllers.deployment.DeploymentAction.DeleteReplicaSet;
import io.trireme.controllers.deployment.DeploymentAction.Scaling;
import io.trireme.controllers.deployment.DeploymentAction.UpdateReplicaSet;
import io.trireme.controllers.deployment.DeploymentAction.UpdateStatus;
import io.trireme.controllers.workload.DependentNames;
import io.trireme.controllers.workload.PodTemplateHash;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

class DeploymentPlanTest {
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "steps.txt", delimiter = '|')
    void setsAreCreatedScaledAndDeleted(String name, String deployment, String sets, String step) {
        var plan = DeploymentCase.of(deployment, sets).plan();

        assertEquals(
                step,
                Words.cell(", ", plan.actions().stream().flatMap(one -> describe(one).stream())),
                name);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "conditions.txt", delimiter = '|')
    void conditionsTellHowItStands(
            String name, String deployment, String sets, String type, String expected) {
        var condition = condition(DeploymentCase.of(deployment, sets).plan(), type);

        assertEquals(expected, condition.getStatus() + " " + condition.getReason(), name);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "bounds.txt", delimiter = '|')
    void percentagesAreRoundedAsKubernetesRounds(
            String name, String words, int desired, int surge, int unavailable) {
        Deployment deployment = DeploymentCase.of(words, null).deployment();

        assertEquals(
                new ReplicaBounds(desired, surge, unavailable), ReplicaBounds.of(deployment), name);
    }

    @Test
    void firstStepCreatesTheReplicaSetWithRevisionOneAndSaysSo() {
        var plan = DeploymentCase.of("3", null).plan();

        ReplicaSet created = onlyAction(plan, CreateReplicaSet.class).replicaSet();
        String hash = created.getMetadata().getLabels().get("pod-template-hash");
        assertTrue(hash.matches("[bcdfghjklmnpqrstvwxz2456789]{1,10}"), hash);
        assertEquals("web-" + hash, created.getMetadata().getName());
        assertEquals(
                hash, created.getSpec().getSelector().getMatchLabels().get("pod-template-hash"));
        assertEquals(
                hash,
                created.getSpec().getTemplate().getMetadata().getLabels().get("pod-template-hash"));
        assertEquals(3, created.getSpec().getReplicas());
        var annotations = created.getMetadata().getAnnotations();
        assertEquals("1", annotations.get("deployment.kubernetes.io/revision"));
        assertEquals("3", annotations.get("deployment.kubernetes.io/desired-replicas"));
        assertEquals("4", annotations.get("deployment.kubernetes.io/max-replicas"));
        assertEquals("Deployment", created.getMetadata().getOwnerReferences().getFirst().getKind());
        assertEquals(
                "1",
                onlyAction(plan, Annotate.class)
                        .annotations()
                        .get("deployment.kubernetes.io/revision"));
        DeploymentCondition progressing = condition(plan, "Progressing");
        assertEquals("NewReplicaSetCreated", progressing.getReason());
        assertEquals(
                "Created new replica set \"web-%s\"".formatted(hash), progressing.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"aa", "a.", ".a"})
    void longestNameGivesValidNamesOfSetsAndPods(String part) {
        var test = DeploymentCase.of("3", null);
        test.deployment().getMetadata().setName("aa" + part.repeat(125) + "a");

        ReplicaSet created = onlyAction(test.plan(), CreateReplicaSet.class).replicaSet();

        String name = created.getMetadata().getName();
        String hash = created.getMetadata().getLabels().get("pod-template-hash");
        assertTrue(name.length() <= 253 && name.endsWith("a-" + hash), name);
        assertTrue(DependentNames.prefix(name).length() <= 253);
    }

    @Test
    void hashOfATemplateStaysTheSame() {
        Deployment deployment = plain(1, 1);
        String first = PodTemplateHash.of(deployment.getSpec().getTemplate(), null);
        String again = PodTemplateHash.of(plain(5, 1).getSpec().getTemplate(), null);
        String collided = PodTemplateHash.of(deployment.getSpec().getTemplate(), 1);

        assertEquals(first, again);
        assertTrue(!first.equals(collided));
    }

    @Test
    void completeRolloutIsWrittenOnce() {
        var complete = DeploymentCase.of("2", "1:2/2");

        var plan = complete.plan();

        assertEquals(
                "ReplicaSet \"%s\" has successfully progressed.".formatted(firstName(complete)),
                condition(plan, "Progressing").getMessage());
        DeploymentStatus status = onlyAction(plan, UpdateStatus.class).status();
        assertEquals(2, status.getUpdatedReplicas());
        assertEquals(1L, status.getObservedGeneration());
        assertEquals(Optional.empty(), plan.lookAgain());
        assertEquals(List.of(), complete.withStatusWritten().plan().actions());
    }

    @Test
    void terminatingPodsOfAllSetsAreCounted() {
        var test = DeploymentCase.of("2 image=2", "1:0/0 2:2/2");
        test.sets().getFirst().getStatus().setTerminatingReplicas(2);
        test.sets().getLast().getStatus().setTerminatingReplicas(1);

        DeploymentStatus status = onlyAction(test.plan(), UpdateStatus.class).status();

        assertEquals(3, status.getTerminatingReplicas());
        assertEquals(2, status.getReplicas());
    }

    @Test
    void rolloutThatDoesNotMoveTimesOutAfterItsDeadline() {
        var moving = DeploymentCase.of("2 deadline=60", "1:2/0");
        assertEquals(Optional.of(Duration.ofSeconds(61)), moving.plan().lookAgain());

        var late = moving.withStatusWritten().planAt(DeploymentCase.NOW.plusSeconds(61));

        assertEquals("ProgressDeadlineExceeded", condition(late, "Progressing").getReason());
        assertEquals("False", condition(late, "Progressing").getStatus());
        assertEquals(
                "ReplicaSet \"%s\" has timed out progressing.".formatted(firstName(moving)),
                condition(late, "Progressing").getMessage());
    }

    @Test
    void goingBackToAnOldTemplateGivesItsSetTheNextRevision() {
        var back = DeploymentCase.of("2 image=1", "1:0/0 2:2/2");

        var plan = back.plan();

        ReplicaSet updated = onlyAction(plan, UpdateReplicaSet.class).replicaSet();
        assertEquals(firstName(back), ReplicaSets.name(updated));
        var annotations = updated.getMetadata().getAnnotations();
        assertEquals("3", annotations.get("deployment.kubernetes.io/revision"));
        assertEquals("1", annotations.get("deployment.kubernetes.io/revision-history"));
        assertEquals(
                "3",
                onlyAction(plan, Annotate.class)
                        .annotations()
                        .get("deployment.kubernetes.io/revision"));
    }

    @Test
    void deploymentThatIsGoingOnlyCounts() {
        var plan = DeploymentCase.of("2 going", null).plan();

        assertEquals(1, plan.actions().size());
        assertEquals("MinimumReplicasUnavailable", condition(plan, "Available").getReason());
    }

    private static Optional<String> describe(DeploymentAction action) {
        return switch (action) {
            case CreateReplicaSet(var set) ->
                    Optional.of("create %s with %d".formatted(image(set), ReplicaSets.wanted(set)));
            case UpdateReplicaSet(var set, var scaling) -> scaling.map(one -> describe(set, one));
            case DeleteReplicaSet(var set) -> Optional.of("delete " + image(set));
            case Annotate _, UpdateStatus _ -> Optional.empty();
        };
    }

    private static String describe(ReplicaSet set, Scaling scaling) {
        assertEquals(ReplicaSets.name(set), scaling.replicaSet());
        assertEquals(ReplicaSets.wanted(set), scaling.to());
        return "scale %s from %d to %d".formatted(image(set), scaling.from(), scaling.to());
    }

    private static String image(ReplicaSet set) {
        var container = set.getSpec().getTemplate().getSpec().getContainers().getFirst();
        return container.getImage().replace("img:", "");
    }

    private static String firstName(DeploymentCase state) {
        return ReplicaSets.name(state.sets().getFirst());
    }

    private static DeploymentCondition condition(DeploymentPlan plan, String type) {
        return Conditions.find(onlyAction(plan, UpdateStatus.class).status(), type).orElseThrow();
    }
}

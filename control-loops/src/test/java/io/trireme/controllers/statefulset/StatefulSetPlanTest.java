package io.trireme.controllers.statefulset;

import static io.trireme.controllers.statefulset.StatefulSetCase.NOW;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.history.TemplateData;
import io.trireme.controllers.statefulset.PodWork.AwaitClaim;
import io.trireme.controllers.statefulset.PodWork.CreateClaim;
import io.trireme.controllers.statefulset.PodWork.CreatePod;
import io.trireme.controllers.statefulset.PodWork.DeletePod;
import io.trireme.controllers.statefulset.PodWork.OwnClaim;
import io.trireme.controllers.statefulset.PodWork.Step;
import io.trireme.controllers.statefulset.PodWork.UpdatePod;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class StatefulSetPlanTest {
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "pods.txt", delimiter = '|')
    void podsAreKeptInOrder(String behaviour, String set, String pods, String work) {
        assertEquals(work == null ? "" : work, planned(set, pods, ""), behaviour);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "claims.txt", delimiter = '|')
    void claimsFollowTheirRetentionPolicy(
            String behaviour, String set, String pods, String claims, String work) {
        assertEquals(work == null ? "" : work, planned(set, pods, claims), behaviour);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "maxUnavailable=100%", "start=2147483647"})
    void stepOfTheLargestParallelSetIsOneBurst(String more) {
        var state = StatefulSetCase.state("replicas=2147483647 parallel claims " + more, "", "");

        assertEquals(500, StatefulSetPlan.of(state, NOW).creations().size());
    }

    @Test
    void podsBeyondTheBurstAreStillKept() {
        String work = planned("replicas=2147483647 parallel", "9000:failed", "");

        assertTrue(work.startsWith("delete 9000; create 0 new"), work);
    }

    @Test
    void revisionCannotPlaceAPodOrAClaimInAnotherNamespace() {
        String data =
                """
                {"data": {"metadata": {"namespace": "other"},
                          "spec": {"template": {"metadata": {"namespace": "other"}, "spec": {}}}}}
                """;
        var revision = ObjectCodec.read(data.getBytes(UTF_8), ControllerRevision.class);
        var version = new StatefulSetState.Version("db-forged", TemplateData.template(revision));
        var set = StatefulSetCase.set("replicas=1 claims");
        set.getSpec().getVolumeClaimTemplates().getFirst().getMetadata().setNamespace("other");
        var state = new StatefulSetState(set, version, version, List.of(), Map.of());

        PodWork work = StatefulSetPlan.of(state, NOW).creations().getFirst();

        assertEquals("shop", work.pod().getMetadata().getNamespace());
        assertEquals(
                "shop",
                ((CreateClaim) work.steps().getFirst()).claim().getMetadata().getNamespace());
    }

    @Test
    void newPodCarriesItsIdentity() {
        var state = StatefulSetCase.state("replicas=1 start=4 claims", "", "");

        Pod pod = StatefulSetPlan.of(state, NOW).creations().getFirst().pod();

        assertEquals("db-4", pod.getMetadata().getName());
        assertEquals(
                Map.of(
                        "app", "db",
                        "apps.kubernetes.io/pod-index", "4",
                        "controller-revision-hash", "db-new",
                        "statefulset.kubernetes.io/pod-name", "db-4"),
                pod.getMetadata().getLabels());
        assertEquals("db-4", pod.getSpec().getHostname());
        assertEquals("db", pod.getSpec().getSubdomain());
        var volume = pod.getSpec().getVolumes().getFirst();
        assertEquals("data", volume.getName());
        assertEquals("data-db-4", volume.getPersistentVolumeClaim().getClaimName());
    }

    private static String planned(String set, String pods, String claims) {
        var plan = StatefulSetPlan.of(StatefulSetCase.state(set, pods, claims), NOW);
        return Stream.concat(plan.changes().stream(), plan.creations().stream())
                .map(StatefulSetPlanTest::describe)
                .collect(Collectors.joining("; "));
    }

    private static String describe(PodWork work) {
        return work.steps().stream()
                .map(step -> describe(work.pod(), step))
                .collect(Collectors.joining(", "));
    }

    private static String describe(Pod pod, Step step) {
        if (step instanceof CreateClaim(var claim)) {
            assertEquals(List.of("example.com/backup"), claim.getMetadata().getFinalizers());
        }
        String ordinal = ordinal(pod.getMetadata().getName());
        return switch (step) {
            case CreateClaim(var claim) ->
                    "claim "
                            + ordinal(claim.getMetadata().getName())
                            + " "
                            + kinds(claim.getMetadata().getOwnerReferences());
            case OwnClaim(var claim, var owners) ->
                    "own " + ordinal(claim.getMetadata().getName()) + " " + kinds(owners);
            case AwaitClaim(String claim) -> "await " + ordinal(claim);
            case CreatePod() ->
                    "create " + ordinal + " " + PodIdentity.revision(pod).substring("db-".length());
            case UpdatePod _ -> "update " + ordinal;
            case DeletePod() -> "delete " + ordinal;
        };
    }

    private static String ordinal(String name) {
        return name.substring(name.lastIndexOf('-') + 1);
    }

    private static List<String> kinds(List<OwnerReference> references) {
        return references.stream().map(OwnerReference::getKind).toList();
    }
}

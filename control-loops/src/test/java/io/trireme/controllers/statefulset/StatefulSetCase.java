package io.trireme.controllers.statefulset;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetOrdinals;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.trireme.controllers.statefulset.StatefulSetState.Version;
import io.trireme.controllers.workload.Owners;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A StatefulSet {@code db} written in a line: {@code replicas=3 partition=1}, its pods as {@code 0
 * 1:old 2:old,unready}, the claims of its pods as {@code 0:set 1:pod}.
 */
final class StatefulSetCase {
    static final Instant NOW = Instant.parse("2026-01-01T01:00:00Z");

    private StatefulSetCase() {}

    static StatefulSetState state(String set, String pods, String claims) {
        StatefulSet written = set(set);
        return new StatefulSetState(
                written,
                new Version("db-old", template("img:1")),
                new Version("db-new", template("img:2")),
                pods(written, pods),
                claims(written, claims));
    }

    static StatefulSet set(String words) {
        StatefulSet set =
                new StatefulSetBuilder()
                        .withNewMetadata()
                        .withName("db")
                        .withNamespace("shop")
                        .withUid("set-uid")
                        .withGeneration(7L)
                        .endMetadata()
                        .withNewSpec()
                        .withServiceName("db")
                        .withNewSelector()
                        .addToMatchLabels("app", "db")
                        .endSelector()
                        .withTemplate(template("img:2"))
                        .withNewUpdateStrategy()
                        .withType("RollingUpdate")
                        .withNewRollingUpdate()
                        .withPartition(0)
                        .endRollingUpdate()
                        .endUpdateStrategy()
                        .withNewPersistentVolumeClaimRetentionPolicy("Retain", "Retain")
                        .endSpec()
                        .build();
        for (String word : words(words)) {
            String[] pair = word.split("=", 2);
            apply(set.getSpec(), pair[0], pair.length == 1 ? "" : pair[1]);
        }
        return set;
    }

    private static void apply(StatefulSetSpec spec, String key, String value) {
        var rolling = spec.getUpdateStrategy().getRollingUpdate();
        switch (key) {
            case "replicas" -> spec.setReplicas(Integer.valueOf(value));
            case "parallel" -> spec.setPodManagementPolicy("Parallel");
            case "partition" -> rolling.setPartition(Integer.valueOf(value));
            case "maxUnavailable" ->
                    rolling.setMaxUnavailable(
                            value.endsWith("%")
                                    ? new IntOrString(value)
                                    : new IntOrString(Integer.valueOf(value)));
            case "onDelete" -> spec.getUpdateStrategy().setType("OnDelete");
            case "minReady" -> spec.setMinReadySeconds(Integer.valueOf(value));
            case "start" -> spec.setOrdinals(new StatefulSetOrdinals(Integer.valueOf(value)));
            case "whenScaled" ->
                    spec.getPersistentVolumeClaimRetentionPolicy().setWhenScaled(value);
            case "whenDeleted" ->
                    spec.getPersistentVolumeClaimRetentionPolicy().setWhenDeleted(value);
            case "claims" ->
                    spec.setVolumeClaimTemplates(
                            List.of(
                                    new PersistentVolumeClaimBuilder()
                                            .withNewMetadata()
                                            .withName("data")
                                            .withFinalizers("example.com/backup")
                                            .endMetadata()
                                            .withNewSpec()
                                            .endSpec()
                                            .build()));
            default -> throw new IllegalArgumentException(key);
        }
    }

    static List<Pod> pods(StatefulSet set, String words) {
        List<Pod> pods = new ArrayList<>();
        for (String word : words(words)) {
            String[] pair = word.split(":", 2);
            List<String> traits = pair.length == 1 ? List.of() : List.of(pair[1].split(","));
            pods.add(pod(set, Integer.parseInt(pair[0]), traits));
        }
        return pods;
    }

    private static Pod pod(StatefulSet set, int ordinal, List<String> traits) {
        var version =
                traits.contains("old")
                        ? new Version("db-old", template("img:1"))
                        : new Version("db-new", template("img:2"));
        boolean ready = !traits.contains("unready") && !traits.contains("pending");
        String phase =
                traits.contains("failed")
                        ? "Failed"
                        : traits.contains("succeeded")
                                ? "Succeeded"
                                : traits.contains("pending") ? "Pending" : "Running";
        Pod pod =
                new PodBuilder(PodIdentity.newPod(set, version, ordinal))
                        .editMetadata()
                        .withUid("pod-uid-" + ordinal)
                        .withDeletionTimestamp(
                                traits.contains("going") ? "2026-01-01T01:00:20Z" : null)
                        .endMetadata()
                        .withNewStatus()
                        .withPhase(phase)
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus(ready ? "True" : "False")
                        .withLastTransitionTime(
                                traits.contains("young")
                                        ? "2026-01-01T00:59:58Z"
                                        : "2026-01-01T00:00:00Z")
                        .endCondition()
                        .endStatus()
                        .build();
        if (traits.contains("nameless")) {
            pod.getMetadata().getLabels().remove(PodIdentity.POD_NAME);
        }
        return pod;
    }

    private static Map<String, PersistentVolumeClaim> claims(StatefulSet set, String words) {
        Map<String, PersistentVolumeClaim> claims = new TreeMap<>();
        for (String word : words(words)) {
            String[] pair = word.split(":", 2);
            String trait = pair.length == 1 ? "" : pair[1];
            String name = "data-db-" + pair[0];
            claims.put(
                    name,
                    new PersistentVolumeClaimBuilder()
                            .withNewMetadata()
                            .withName(name)
                            .withDeletionTimestamp(
                                    trait.equals("going") ? "2026-01-01T00:59:59Z" : null)
                            .withOwnerReferences(claimOwner(set, pair[0], trait))
                            .endMetadata()
                            .build());
        }
        return claims;
    }

    private static List<OwnerReference> claimOwner(StatefulSet set, String ordinal, String trait) {
        return switch (trait) {
            case "set" -> List.of(PodIdentity.reference(set));
            case "pod" -> List.of(podReference(ordinal, "pod-uid-" + ordinal));
            case "earlierPod" -> List.of(podReference(ordinal, "earlier-uid"));
            case "other" ->
                    List.of(
                            new OwnerReferenceBuilder(PodIdentity.reference(set))
                                    .withKind("Backup")
                                    .build());
            default -> List.of();
        };
    }

    private static OwnerReference podReference(String ordinal, String uid) {
        Pod pod =
                new PodBuilder()
                        .withNewMetadata()
                        .withName("db-" + ordinal)
                        .withUid(uid)
                        .endMetadata()
                        .build();
        return Owners.controllerReference(pod, "v1", "Pod");
    }

    private static PodTemplateSpec template(String image) {
        return new PodTemplateSpecBuilder()
                .withNewMetadata()
                .addToLabels("app", "db")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .withImage(image)
                .endContainer()
                .endSpec()
                .build();
    }

    private static List<String> words(String line) {
        return line == null || line.isBlank() ? List.of() : List.of(line.strip().split(" +"));
    }
}

package io.trireme.api.kinds.pod;

import io.trireme.api.kinds.DeprecatedNodeLabels;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRulesBuilder.Advice;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.kinds.storage.StorageWarnings;
import io.trireme.api.names.Names;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Warnings for a pod or a pod template, in Kubernetes' order. */
public final class PodWarnings {
    private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
    private static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
    private static final String USE_SYSCTLS =
            "non-functional in v1.11+; use the \"sysctls\" field instead";

    private final JsonNode pod;
    private final String field;
    private final Warnings warnings;

    /**
     * @param field the path of a template; empty for a pod
     */
    private PodWarnings(JsonNode pod, String field, Warnings warnings) {
        this.pod = pod;
        this.field = field;
        this.warnings = warnings;
    }

    /** Updates of a pod get none: most of its spec is immutable. */
    static void ofPod(ObjectNode pod, Optional<ObjectNode> before, Warnings warnings) {
        if (before.isEmpty()) {
            name(pod, "the Pod's hostname", warnings);
            new PodWarnings(pod, "", warnings).addAll();
        }
    }

    static void ofStatus(ObjectNode pod, Warnings warnings) {
        Warnings.each(pod, "", "status.podIPs[].ip", warnings::address);
        Warnings.each(pod, "", "status.hostIPs[].ip", warnings::address);
    }

    /**
     * Warns of a template when its object is created, and whenever the generation changes.
     *
     * @param template where the template is, such as {@code spec.template}
     */
    public static Advice ofTemplate(String template) {
        return (object, before, warnings) -> {
            if (before.filter(old -> generation(old) == generation(object)).isEmpty()) {
                Warnings.each(
                        object,
                        "",
                        template,
                        (pod, at) -> new PodWarnings(pod, at, warnings).addAll());
            }
        };
    }

    /** As {@link #ofTemplate}, for a kind whose name begins those of its pods. */
    public static Advice ofNamedTemplate(String template) {
        return (object, before, warnings) -> {
            if (before.isEmpty()) {
                name(object, "Pod names and hostnames", warnings);
            }
            ofTemplate(template).add(object, before, warnings);
        };
    }

    private static long generation(ObjectNode object) {
        return Fields.number(object, "metadata", "generation");
    }

    private static void name(ObjectNode object, String use, Warnings warnings) {
        var faults = Names.dns1123Label(Fields.text(object, "metadata", "name"));
        if (!faults.isEmpty()) {
            warnings.add(
                    "metadata.name",
                    "this is used in "
                            + use
                            + ", which can result in surprising behavior; a DNS label is recommended: ["
                            + String.join(" ", faults)
                            + "]");
        }
    }

    private void each(String path, BiConsumer<JsonNode, String> visitor) {
        Warnings.each(pod, field, path, visitor);
    }

    private void addAll() {
        nodeSelection();
        warnings.annotation(
                pod,
                field,
                "scheduler.alpha.kubernetes.io/critical-pod",
                "non-functional in v1.16+; use the \"priorityClassName\" field instead");
        warnings.annotation(pod, field, "security.alpha.kubernetes.io/sysctls", USE_SYSCTLS);
        warnings.annotation(pod, field, "security.alpha.kubernetes.io/unsafe-sysctls", USE_SYSCTLS);
        each("spec.volumes[]", (volume, at) -> StorageWarnings.podVolume(volume, at, warnings));
        each("spec.volumes[]", (volume, _) -> VolumePathWarnings.add(volume, warnings));
        duplicates("hostAliases", "ip");
        duplicates("imagePullSecrets", "name");
        each(
                "spec.imagePullSecrets[]",
                (secret, at) -> {
                    if (Fields.empty(secret, "name")) {
                        warnings.add(at + ".name", "invalid empty name \"\"");
                    }
                });
        each(
                "spec.overhead",
                (amounts, at) ->
                        ContainerWarnings.BYTES.forEach(
                                resource -> warnings.wholeBytes(amounts, at, resource)));
        new ContainerWarnings(pod, field, warnings).addAll();
        each(
                "spec.terminationGracePeriodSeconds",
                (seconds, at) -> {
                    if (Fields.number(seconds) < 0) {
                        warnings.add(
                                at,
                                "must be >= 0; negative values are invalid and will be treated as 1");
                    }
                });
        for (String kind : List.of("podAffinity", "podAntiAffinity")) {
            each("spec.affinity." + kind + "." + REQUIRED + "[]", this::podSelector);
            each(
                    "spec.affinity." + kind + "." + PREFERRED + "[].podAffinityTerm",
                    this::podSelector);
        }
        each("spec.dnsConfig.nameservers[]", warnings::address);
        each("spec.hostAliases[].ip", warnings::address);
    }

    private void nodeSelection() {
        each(
                "spec.nodeSelector",
                (selector, at) -> {
                    for (String label : selector.propertyNames()) {
                        DeprecatedNodeLabels.findMessage(label)
                                .ifPresent(
                                        message -> warnings.add(at + "[" + label + "]", message));
                    }
                });
        each(
                "spec.affinity.nodeAffinity." + REQUIRED + ".nodeSelectorTerms[]",
                (term, at) -> DeprecatedNodeLabels.expressions(term, at, warnings));
        each(
                "spec.affinity.nodeAffinity." + PREFERRED + "[].preference",
                (term, at) -> DeprecatedNodeLabels.preference(term, at, warnings));
        each(
                "spec.topologySpreadConstraints[]",
                (constraint, at) -> {
                    DeprecatedNodeLabels.key(
                            constraint.path("topologyKey"), at + ".topologyKey", warnings);
                    podSelector(constraint, at);
                });
    }

    private void podSelector(JsonNode term, String at) {
        if (!Fields.has(term, "labelSelector")) {
            warnings.add(at + ".labelSelector", "a null labelSelector results in matching no pod");
        }
    }

    private void duplicates(String list, String key) {
        var seen = new HashSet<String>();
        each(
                "spec." + list + "[]",
                (item, at) -> {
                    String value = Fields.text(item, key);
                    if (!seen.add(value)) {
                        warnings.add(
                                at + "." + key, "duplicate " + key + " " + GoText.quoted(value));
                    }
                });
    }
}

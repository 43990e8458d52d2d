package io.trireme.api.podsecurity;

import io.trireme.api.codec.ConfigNode;
import io.trireme.api.kinds.Fields;
import io.trireme.api.names.Names;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A PodSecurityConfiguration: the standards of namespaces without labels, and the exemptions. */
public record PodSecurityConfig(
        PodStandard enforce, PodStandard audit, PodStandard warn, Exemptions exemptions) {
    public static final PodSecurityConfig DEFAULT =
            new PodSecurityConfig(
                    PodStandard.PRIVILEGED,
                    PodStandard.PRIVILEGED,
                    PodStandard.PRIVILEGED,
                    new Exemptions(Set.of(), Set.of(), Set.of()));

    private static final String GROUP = "pod-security.admission.config.k8s.io/";

    /** The users, namespaces and runtime classes whose pods no standard applies to. */
    public record Exemptions(
            Set<String> usernames, Set<String> namespaces, Set<String> runtimeClasses) {
        public boolean hasRuntimeClassOf(JsonNode pod) {
            return runtimeClasses.contains(Fields.text(pod, "spec", "runtimeClassName"));
        }
    }

    /**
     * @throws IllegalArgumentException with the path of the field that is wrong
     */
    public static PodSecurityConfig parse(ConfigNode root) {
        var _ = root.field("kind").oneOf(List.of("PodSecurityConfiguration"));
        var _ =
                root.field("apiVersion")
                        .oneOf(List.of(GROUP + "v1", GROUP + "v1beta1", GROUP + "v1alpha1"));
        root.allowOnly("apiVersion", "kind", "defaults", "exemptions");
        var defaults = root.field("defaults");
        defaults.allowOnly(
                "enforce", "enforce-version", "audit", "audit-version", "warn", "warn-version");
        var exemptions = root.field("exemptions");
        exemptions.allowOnly("usernames", "namespaces", "runtimeClasses");
        return new PodSecurityConfig(
                standard(defaults, "enforce"),
                standard(defaults, "audit"),
                standard(defaults, "warn"),
                new Exemptions(
                        names(exemptions.field("usernames"), _ -> List.of()),
                        names(exemptions.field("namespaces"), Names::dns1123Label),
                        names(exemptions.field("runtimeClasses"), Names::dns1123Subdomain)));
    }

    private static PodStandard standard(ConfigNode defaults, String mode) {
        var level = defaults.field(mode);
        var version = defaults.field(mode + "-version");
        return new PodStandard(
                level.text().isEmpty()
                        ? SecurityLevel.PRIVILEGED
                        : SecurityLevel.find(level.text())
                                .orElseThrow(() -> level.invalid(NamespaceStandards.LEVELS)),
                version.text().isEmpty()
                        ? PodStandard.LATEST
                        : NamespaceStandards.minor(version.text())
                                .orElseThrow(() -> version.invalid(NamespaceStandards.VERSIONS)));
    }

    private static Set<String> names(ConfigNode list, Function<String, List<String>> validation) {
        var names = new HashSet<String>();
        for (var item : list.items()) {
            List<String> errors = validation.apply(item.requireText());
            if (!errors.isEmpty()) {
                throw item.invalid(String.join(", ", errors));
            }
            if (!names.add(item.text())) {
                throw item.duplicate();
            }
        }
        return Set.copyOf(names);
    }

    /**
     * The warning for an exempt namespace whose labels ask for something else than the defaults.
     */
    public Optional<String> findIgnoredLabelsWarning(JsonNode namespace) {
        var asked = NamespaceStandards.of(namespace, this);
        var restricting =
                Stream.of(
                                Map.entry("enforce", asked.enforce()),
                                Map.entry("audit", asked.audit()),
                                Map.entry("warn", asked.warn()))
                        .filter(mode -> mode.getValue().level() != SecurityLevel.PRIVILEGED)
                        .toList();
        if (restricting.isEmpty()
                || (asked.enforce().isEquivalent(enforce)
                        && asked.audit().isEquivalent(audit)
                        && asked.warn().isEquivalent(warn))) {
            return Optional.empty();
        }
        String labelled =
                restricting.stream()
                        .filter(mode -> hasLabel(namespace, mode.getKey()))
                        .map(mode -> mode.getKey() + "=" + mode.getValue())
                        .collect(Collectors.joining(", "));
        return Optional.of(
                "namespace %s is exempt from Pod Security, and the policy (%s) will be ignored"
                        .formatted(
                                GoText.quoted(Fields.text(namespace, "metadata", "name")),
                                labelled));
    }

    private static boolean hasLabel(JsonNode namespace, String mode) {
        var labels = Fields.at(namespace, "metadata", "labels");
        String label = NamespaceStandards.PREFIX + mode;
        return labels.has(label) || labels.has(label + "-version");
    }
}

package io.trireme.api.podsecurity;

import static io.trireme.api.podsecurity.SecurityLevel.PRIVILEGED;
import static io.trireme.api.podsecurity.SecurityLevel.RESTRICTED;

import io.trireme.api.kinds.Fields;
import io.trireme.api.status.FieldError;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * What the labels {@code pod-security.kubernetes.io/…} of a namespace ask of its pods. Labels that
 * cannot be read mean the strictest for {@code enforce} and nothing for the others.
 *
 * @param enforce a pod that violates it is refused
 * @param audit a pod that violates it is noted in the audit log
 * @param warn who makes a pod that violates it is told
 * @param errors of the labels
 */
public record NamespaceStandards(
        PodStandard enforce, PodStandard audit, PodStandard warn, List<FieldError> errors) {
    static final String LEVELS = "must be one of privileged, baseline, restricted";
    static final String VERSIONS = "must be \"latest\" or \"v1.x\"";
    static final String PREFIX = "pod-security.kubernetes.io/";
    private static final Pattern VERSION = Pattern.compile("v1\\.(0|[1-9][0-9]{0,8})");

    public NamespaceStandards {
        errors = List.copyOf(errors);
    }

    /**
     * @param namespace the whole object
     * @param defaults the source of each level and version that has no label
     */
    public static NamespaceStandards of(JsonNode namespace, PodSecurityConfig defaults) {
        var labels = Fields.at(namespace, "metadata", "labels");
        var errors = new ArrayList<FieldError>();
        var enforce = standard(labels, "enforce", defaults.enforce(), RESTRICTED, errors);
        var audit = standard(labels, "audit", defaults.audit(), PRIVILEGED, errors);
        var warn = standard(labels, "warn", defaults.warn(), PRIVILEGED, errors);
        // Who makes a workload learns at once that its pods will be refused.
        if (!labels.has(PREFIX + "warn")
                && SecurityLevel.find(Fields.text(labels, PREFIX + "enforce")).isPresent()
                && enforce.level().compareTo(warn.level()) > 0) {
            int minor = labels.has(PREFIX + "warn-version") ? warn.minor() : enforce.minor();
            warn = new PodStandard(enforce.level(), minor);
        }
        return new NamespaceStandards(enforce, audit, warn, errors);
    }

    private static PodStandard standard(
            JsonNode labels,
            String mode,
            PodStandard preset,
            SecurityLevel unreadable,
            List<FieldError> errors) {
        var level = preset.level();
        String label = PREFIX + mode;
        if (labels.has(label)) {
            var named = SecurityLevel.find(Fields.text(labels, label));
            if (named.isEmpty()) {
                errors.add(error(labels, label, LEVELS));
            }
            level = named.orElse(unreadable);
        }
        int minor = preset.minor();
        String versionLabel = label + "-version";
        if (labels.has(versionLabel)) {
            var named = minor(Fields.text(labels, versionLabel));
            if (named.isEmpty()) {
                errors.add(error(labels, versionLabel, VERSIONS));
            }
            minor = named.orElse(PodStandard.LATEST);
        }
        return new PodStandard(level, minor);
    }

    static OptionalInt minor(String version) {
        if (version.equals("latest")) {
            return OptionalInt.of(PodStandard.LATEST);
        }
        var parts = VERSION.matcher(version);
        return parts.matches()
                ? OptionalInt.of(Integer.parseInt(parts.group(1)))
                : OptionalInt.empty();
    }

    private static FieldError error(JsonNode labels, String label, String detail) {
        return FieldError.invalid(
                "metadata.labels[" + label + "]",
                GoText.quoted(Fields.text(labels, label)),
                detail);
    }

    /**
     * Whether pods that were fine before may violate what is enforced now.
     *
     * @param before of the same namespace
     */
    public boolean enforcesMoreThan(NamespaceStandards before) {
        return !enforce.equals(before.enforce)
                && enforce.level() != PRIVILEGED
                && (enforce.minor() != before.enforce.minor()
                        || enforce.level().compareTo(before.enforce.level()) > 0);
    }
}

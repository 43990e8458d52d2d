package io.trireme.api.podsecurity;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/**
 * A level as of one version of Kubernetes, such as {@code restricted:latest}.
 *
 * @param minor the 36 of version 1.36; {@link #LATEST} stands for the newest rules there are
 */
public record PodStandard(SecurityLevel level, int minor) {
    static final int LATEST = Integer.MAX_VALUE;
    static final PodStandard PRIVILEGED = new PodStandard(SecurityLevel.PRIVILEGED, LATEST);

    /** Whether both allow the same pods. The privileged level has no versions. */
    boolean isEquivalent(PodStandard other) {
        return level == other.level && (level == SecurityLevel.PRIVILEGED || minor == other.minor);
    }

    /**
     * What a pod does that is forbidden, in Kubernetes' order; empty if nothing.
     *
     * @param pod or the template of one
     */
    public List<Violation> violations(JsonNode pod) {
        if (level == SecurityLevel.PRIVILEGED) {
            return List.of();
        }
        var secured = new SecuredPod(pod);
        return Check.of(this).stream()
                .map(check -> check.rule().apply(secured))
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    public String toString() {
        return level + ":" + (minor == LATEST ? "latest" : "v1." + minor);
    }
}

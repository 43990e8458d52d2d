package io.trireme.scheduler.framework;

import java.util.Optional;
import java.util.Set;

/**
 * The result of PreFilter.
 *
 * @param nodeNames if present, the only nodes that can fit
 */
public record PreFilterResult(Status status, Optional<Set<String>> nodeNames) {
    public static final PreFilterResult SUCCESS = of(Status.SUCCESS);
    public static final PreFilterResult SKIP = of(Status.SKIP);

    public static PreFilterResult of(Status status) {
        return new PreFilterResult(status, Optional.empty());
    }

    public static PreFilterResult only(Set<String> nodeNames) {
        return new PreFilterResult(Status.SUCCESS, Optional.of(nodeNames));
    }
}

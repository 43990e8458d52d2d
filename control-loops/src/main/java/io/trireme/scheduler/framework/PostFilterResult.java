package io.trireme.scheduler.framework;

import java.util.Optional;

/**
 * The result of PostFilter. The status's reasons are appended to the pod's failure message.
 *
 * @param nominatedNode absent keeps the pod's nomination, and the empty string clears it. The
 *     scheduler writes it to the pod's status
 */
public record PostFilterResult(Status status, Optional<String> nominatedNode) {
    public static PostFilterResult of(Status status) {
        return new PostFilterResult(status, Optional.empty());
    }

    public static PostFilterResult nominate(String nodeName) {
        return new PostFilterResult(Status.SUCCESS, Optional.of(nodeName));
    }
}

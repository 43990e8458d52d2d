package io.trireme.node.kubelet.runtime;

import io.trireme.node.cri.v1.Cri;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The runtime's state, in the words of the Node's Ready condition.
 *
 * @param info empty until the runtime has responded once
 * @param networkProblem why pods outside the node's network cannot start
 */
public record RuntimeHealth(
        Optional<RuntimeInfo> info,
        Optional<String> runtimeProblem,
        Optional<String> networkProblem) {
    static final RuntimeHealth UNKNOWN =
            new RuntimeHealth(
                    Optional.empty(),
                    Optional.of("container runtime status check may not have completed yet"),
                    Optional.empty());

    static RuntimeHealth of(RuntimeInfo info, Cri.RuntimeStatus status) {
        return new RuntimeHealth(
                Optional.of(info),
                findProblem(status, "RuntimeReady", "container runtime not ready"),
                findProblem(status, "NetworkReady", "container runtime network not ready"));
    }

    private static Optional<String> findProblem(
            Cri.RuntimeStatus status, String type, String text) {
        return status.getConditionsList().stream()
                .filter(condition -> condition.getType().equals(type) && !condition.getStatus())
                .map(condition ->
                        "%s: %s=false reason:%s message:%s"
                                .formatted(
                                        text, type, condition.getReason(), condition.getMessage()))
                .findFirst();
    }

    RuntimeHealth down(String why) {
        return new RuntimeHealth(
                info, Optional.of("container runtime is down: " + why), networkProblem);
    }

    public List<String> problems() {
        return Stream.concat(runtimeProblem.stream(), networkProblem.stream()).toList();
    }
}

package io.trireme.node.kubelet.pod;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The restart action {@code RestartAllContainers} (KEP-5532). Each container carries the number of
 * the round in which it was created. An exit that matches such a rule begins the next round, and
 * the containers of earlier rounds are killed and start again in order.
 */
final class RestartRounds {
    private RestartRounds() {}

    static boolean applyTo(List<PodContainer> containers) {
        return containers.stream()
                .flatMap(container -> container.spec().getRestartPolicyRules().stream())
                .anyMatch(rule -> PodContainer.RESTART_ALL.equals(rule.getAction()));
    }

    static int current(PodSituation situation) {
        if (!applyTo(situation.containers())) {
            return 0;
        }
        int latest =
                situation.runtime().containers().stream()
                        .mapToInt(ContainerInstance::round)
                        .max()
                        .orElse(0);
        for (var container : situation.containers()) {
            boolean triggered =
                    findExit(situation, container, latest)
                            .filter(exit -> container.restartsAllAfter(exit.status().getExitCode()))
                            .filter(exit ->
                                    container.role() != PodContainer.Role.SIDECAR
                                            || !hadEnded(situation, exit))
                            .isPresent();
            if (triggered) {
                return latest + 1;
            }
        }
        return latest;
    }

    /** A sidecar that is stopped because its pod has ended must not start the pod again. */
    private static boolean hadEnded(PodSituation situation, ContainerInstance sidecar) {
        Function<PodContainer, Optional<Boolean>> finallyFailed =
                container ->
                        findExit(situation, container, sidecar.round())
                                .filter(exit ->
                                        exit.status().getFinishedAt()
                                                <= sidecar.status().getFinishedAt())
                                .filter(exit -> !situation.restartsBySpec(container, exit))
                                .map(exit -> situation.failed(container, exit));
        return situation
                        .withRole(PodContainer.Role.APP)
                        .map(finallyFailed)
                        .allMatch(Optional::isPresent)
                || situation
                        .withRole(PodContainer.Role.INIT)
                        .map(finallyFailed)
                        .anyMatch(failed -> failed.orElse(false));
    }

    private static Optional<ContainerInstance> findExit(
            PodSituation situation, PodContainer container, int round) {
        return situation.findExit(container).filter(exit -> exit.round() == round);
    }
}

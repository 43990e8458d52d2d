package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerRestartRule;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.json.ObjectCodec;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A container of a pod's spec, with its role.
 *
 * @param target the container whose processes an ephemeral container sees
 */
public record PodContainer(Container spec, Role role, Optional<String> target) {
    static final String RESTART_ALL = "RestartAllContainers";

    public enum Role {
        INIT,
        /** An init container with {@code restartPolicy: Always}. */
        SIDECAR,
        APP,
        EPHEMERAL
    }

    /** All containers of a pod in the order in which they start. */
    public static List<PodContainer> of(Pod pod) {
        var all = new ArrayList<PodContainer>();
        for (var init : pod.getSpec().getInitContainers()) {
            var role = "Always".equals(init.getRestartPolicy()) ? Role.SIDECAR : Role.INIT;
            all.add(new PodContainer(init, role, Optional.empty()));
        }
        for (var app : pod.getSpec().getContainers()) {
            all.add(new PodContainer(app, Role.APP, Optional.empty()));
        }
        for (var ephemeral : pod.getSpec().getEphemeralContainers()) {
            all.add(
                    new PodContainer(
                            ObjectCodec.read(ObjectCodec.write(ephemeral), Container.class),
                            Role.EPHEMERAL,
                            Optional.ofNullable(ephemeral.getTargetContainerName())));
        }
        return List.copyOf(all);
    }

    public String name() {
        return spec.getName();
    }

    public boolean isInitOrSidecar() {
        return role == Role.INIT || role == Role.SIDECAR;
    }

    /** Whether it runs for as long as the pod does, and so counts for readiness. */
    public boolean isLongRunning() {
        return role == Role.APP || role == Role.SIDECAR;
    }

    /** The path by which an Event names the container. */
    public String fieldPath() {
        String list =
                switch (role) {
                    case INIT, SIDECAR -> "initContainers";
                    case APP -> "containers";
                    case EPHEMERAL -> "ephemeralContainers";
                };
        return "spec." + list + "{" + name() + "}";
    }

    public Optional<LifecycleHandler> postStart() {
        return Optional.ofNullable(spec.getLifecycle()).map(Lifecycle::getPostStart);
    }

    public Optional<LifecycleHandler> preStop() {
        return Optional.ofNullable(spec.getLifecycle()).map(Lifecycle::getPreStop);
    }

    /** Whether the restart policies and rules ask for a restart after this exit code. */
    boolean restartsAfter(int exitCode, boolean failed, String podPolicy) {
        if (role == Role.EPHEMERAL || (role == Role.INIT && !failed)) {
            return false;
        }
        if (findAction(exitCode).isPresent()) {
            return true;
        }
        return switch (restartPolicy(podPolicy)) {
            case "Never" -> false;
            case "OnFailure" -> failed;
            default -> true;
        };
    }

    boolean restartsToResize(String resource) {
        return spec.getResizePolicy().stream()
                .filter(policy -> resource.equals(policy.getResourceName()))
                .anyMatch(policy -> "RestartContainer".equals(policy.getRestartPolicy()));
    }

    boolean restartsAllAfter(int exitCode) {
        return findAction(exitCode).filter(RESTART_ALL::equals).isPresent();
    }

    /** The action of the first rule that matches. */
    private Optional<String> findAction(int exitCode) {
        return spec.getRestartPolicyRules().stream()
                .filter(rule ->
                        rule.getExitCodes().getValues().contains(exitCode)
                                == "In".equals(rule.getExitCodes().getOperator()))
                .map(ContainerRestartRule::getAction)
                .findFirst();
    }

    String restartPolicy(String podPolicy) {
        return requireNonNullElse(spec.getRestartPolicy(), podPolicy);
    }
}

package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A pod's spec beside what the node has made of it: the input of the plan and of the status. */
public record PodSituation(
        Pod pod, List<PodContainer> containers, RuntimePod runtime, PodProgress progress) {

    public PodSituation(Pod pod, RuntimePod runtime, PodProgress progress) {
        this(pod, PodContainer.of(pod), runtime, progress);
    }

    /** The sandbox in which containers can start. */
    public Optional<SandboxInstance> findSandbox() {
        return runtime.sandboxes().stream()
                .findFirst()
                .filter(SandboxInstance::ready)
                .filter(sandbox -> hostNetwork() || !sandbox.addresses().isEmpty());
    }

    public boolean hostNetwork() {
        return Boolean.TRUE.equals(pod.getSpec().getHostNetwork());
    }

    /** Whether nothing may start any more. This never reverts. */
    public boolean terminating() {
        return PodStates.terminating(pod)
                || PodStates.finished(pod)
                || progress.failure().isPresent()
                || hasCompleted();
    }

    /** Whether the pod has ended: no process runs, and its address is released. */
    public boolean terminated() {
        return terminating()
                && runtime.alive().isEmpty()
                && runtime.sandboxes().stream()
                        .allMatch(sandbox -> progress.stoppedSandboxes().contains(sandbox.id()));
    }

    /** The runs of a container that count for its status, the latest first. */
    List<ContainerInstance> runs(PodContainer container) {
        return runtime.instances(container.name()).stream()
                .filter(instance -> !instance.created() && !instance.startWasCanceled())
                .filter(run -> run.exited() || !progress.inPostStart().contains(run.id()))
                .toList();
    }

    /** The container's latest instance, if it has run and exited. */
    Optional<ContainerInstance> findExit(PodContainer container) {
        return runtime.findLatest(container.name())
                .filter(instance -> instance.exited() && !instance.startWasCanceled());
    }

    boolean restarts(PodContainer container, ContainerInstance exit) {
        return progress.mustRestart().contains(exit.id())
                || isSuperseded(container, exit)
                || restartsBySpec(container, exit);
    }

    boolean restartsBySpec(PodContainer container, ContainerInstance exit) {
        return container.restartsAfter(
                exit.status().getExitCode(), failed(container, exit), restartPolicy());
    }

    /**
     * An init container also fails if the OOM killer ended any of its processes: on cgroup v1 a
     * script survives that, and can exit with 0 and its work half done.
     */
    boolean failed(PodContainer container, ContainerInstance exit) {
        return exit.status().getExitCode() != 0
                || (container.role() == PodContainer.Role.INIT
                        && exit.status().getReason().equals("OOMKilled")
                        && !isPassedIn(exit.sandboxId(), container));
    }

    /** Whether a container that comes after this one has been created in the latest sandbox. */
    boolean isPassed(PodContainer init) {
        return !runtime.sandboxes().isEmpty()
                && isPassedIn(runtime.sandboxes().getFirst().id(), init);
    }

    private boolean isPassedIn(String sandboxId, PodContainer init) {
        return containers.stream()
                .dropWhile(container -> !container.name().equals(init.name()))
                .skip(1)
                .filter(later -> later.role() != PodContainer.Role.EPHEMERAL)
                .flatMap(later ->
                        runtime.instances(later.name()).stream()
                                .filter(instance -> !isSuperseded(later, instance)))
                .anyMatch(instance -> instance.sandboxId().equals(sandboxId));
    }

    /** The number of times that all containers were restarted together. */
    public int round() {
        return RestartRounds.current(this);
    }

    /** Whether a restart of all containers has begun since the instance was created. */
    boolean isSuperseded(PodContainer container, ContainerInstance instance) {
        return container.role() != PodContainer.Role.EPHEMERAL && instance.round() < round();
    }

    /** The rest of the crash loop back-off. A new image is tried at once. */
    Duration backoffLeft(PodContainer container, ContainerInstance exit) {
        Duration left = exit.backoff().minus(exit.sinceExit());
        return left.isNegative() || exit.hasOtherImageThan(container.spec()) ? Duration.ZERO : left;
    }

    ProbeState probes(ContainerInstance instance) {
        return instance.running()
                ? progress.probes().getOrDefault(instance.id(), ProbeState.NOT_STARTED)
                : ProbeState.NOT_STARTED;
    }

    String restartPolicy() {
        return requireNonNullElse(pod.getSpec().getRestartPolicy(), "Always");
    }

    Stream<PodContainer> withRole(PodContainer.Role role) {
        return containers.stream().filter(container -> container.role() == role);
    }

    /** Whether an init container has failed for good, or all app containers have ended for good. */
    private boolean hasCompleted() {
        return withRole(PodContainer.Role.INIT)
                        .anyMatch(init ->
                                findFinalExit(init).filter(exit -> failed(init, exit)).isPresent())
                || withRole(PodContainer.Role.APP).allMatch(app -> findFinalExit(app).isPresent());
    }

    private Optional<ContainerInstance> findFinalExit(PodContainer container) {
        return findExit(container).filter(exit -> !restarts(container, exit));
    }
}

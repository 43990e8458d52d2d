package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The next steps for a pod. */
public final class PodPlan {
    /** The latest run and the one before it, for {@code lastState} and {@code logs --previous}. */
    private static final int INSTANCES_KEPT = 2;

    private final PodSituation situation;
    private final RuntimePod runtime;
    private final List<PodAction> actions = new ArrayList<>();

    private PodPlan(PodSituation situation) {
        this.situation = situation;
        this.runtime = situation.runtime();
    }

    public static List<PodAction> plan(PodSituation situation) {
        var plan = new PodPlan(situation);
        Optional<SandboxInstance> sandbox = situation.findSandbox();
        if (situation.terminating() || sandbox.isEmpty()) {
            plan.stopEverything();
        } else if (!plan.killSuperseded()) {
            plan.stopSandboxesExcept(sandbox.get().id());
            plan.checkAliveContainers();
            plan.startContainers(sandbox.get());
            plan.removeOldInstances();
        }
        return List.copyOf(plan.actions);
    }

    /** Ends the pod, or clears the way for a new sandbox. Sidecars stop last, in reverse order. */
    private void stopEverything() {
        if (runtime.alive().isEmpty()) {
            stopSandboxesExcept("");
            // A sandbox's stop can change what its containers report, so observe again first.
            if (actions.isEmpty() && !situation.terminating()) {
                int attempt =
                        runtime.sandboxes().stream().mapToInt(s -> s.attempt() + 1).max().orElse(0);
                actions.add(new PodAction.RunSandbox(attempt));
            }
            return;
        }
        var earlier = new ArrayList<String>();
        for (var container : situation.containers().reversed()) {
            for (var instance : runtime.instances(container.name())) {
                if (instance.alive() && container.role() != PodContainer.Role.SIDECAR) {
                    actions.add(stopWithPod(container, instance, List.of()));
                    earlier.add(instance.id());
                }
            }
        }
        for (var sidecar : situation.withRole(PodContainer.Role.SIDECAR).toList().reversed()) {
            for (var instance : runtime.instances(sidecar.name())) {
                if (instance.alive()) {
                    actions.add(stopWithPod(sidecar, instance, List.copyOf(earlier)));
                    earlier.add(instance.id());
                }
            }
        }
    }

    /** Returns whether a restart of all containers still waits for some to exit. */
    private boolean killSuperseded() {
        for (var container : situation.containers()) {
            runtime.findLatest(container.name())
                    .filter(instance ->
                            instance.alive() && situation.isSuperseded(container, instance))
                    .flatMap(instance ->
                            stop(
                                    container,
                                    instance,
                                    "is killed to restart all containers",
                                    true,
                                    Duration.ZERO))
                    .ifPresent(actions::add);
        }
        return !actions.isEmpty();
    }

    private PodAction stopWithPod(
            PodContainer container, ContainerInstance instance, List<String> after) {
        String message = "Stopping container " + container.name();
        boolean restart = !situation.terminating() && restartsWhenKilled(container);
        return new PodAction.Stop(container, instance.id(), gracePeriod(), message, after, restart);
    }

    private void stopSandboxesExcept(String currentId) {
        for (var sandbox : runtime.sandboxes()) {
            if (!sandbox.id().equals(currentId) && !isStopped(sandbox)) {
                actions.add(new PodAction.StopSandbox(sandbox.id()));
            }
        }
    }

    private void checkAliveContainers() {
        for (var container : situation.containers()) {
            runtime.findLatest(container.name())
                    .filter(ContainerInstance::alive)
                    .flatMap(instance -> check(container, instance))
                    .ifPresent(actions::add);
        }
    }

    private Optional<PodAction> check(PodContainer container, ContainerInstance instance) {
        if (!instance.running()) {
            return restart(container, instance, "is in an unknown state");
        }
        if (instance.hasOtherImageThan(container.spec())) {
            return restart(container, instance, "definition changed");
        }
        Optional<ProbeKind> failed = situation.probes(instance).failed();
        if (failed.isPresent()) {
            String why = "failed " + failed.get().title().toLowerCase(Locale.ROOT) + " probe";
            Duration grace =
                    failed.get()
                            .of(container.spec())
                            .map(Probe::getTerminationGracePeriodSeconds)
                            .map(PodPlan::seconds)
                            .orElse(gracePeriod());
            return stop(container, instance, why, restartsWhenKilled(container), grace);
        }
        var changed = ResourceLimits.changedResources(situation.pod(), container, instance);
        if (changed.isEmpty()) {
            return Optional.empty();
        }
        return changed.stream().anyMatch(container::restartsToResize)
                ? restart(container, instance, "resize requires restart")
                : Optional.of(new PodAction.Resize(container, instance.id()));
    }

    private Optional<PodAction> restart(
            PodContainer container, ContainerInstance instance, String why) {
        return stop(container, instance, why, true, gracePeriod());
    }

    private static Optional<PodAction> stop(
            PodContainer container,
            ContainerInstance instance,
            String why,
            boolean restart,
            Duration grace) {
        String message =
                "Container "
                        + container.name()
                        + " "
                        + why
                        + (restart ? ", will be restarted" : "");
        return Optional.of(
                new PodAction.Stop(container, instance.id(), grace, message, List.of(), restart));
    }

    private boolean restartsWhenKilled(PodContainer container) {
        return container.role() != PodContainer.Role.EPHEMERAL
                && !container.restartPolicy(situation.restartPolicy()).equals("Never");
    }

    private void startContainers(SandboxInstance sandbox) {
        if (startInitContainers(sandbox)) {
            for (var app : situation.withRole(PodContainer.Role.APP).toList()) {
                if (isInPostStart(app)) {
                    break;
                }
                startIfDue(app, sandbox, false);
            }
        }
        situation
                .withRole(PodContainer.Role.EPHEMERAL)
                .forEach(ephemeral -> startIfDue(ephemeral, sandbox, false));
    }

    /** Returns whether the pod is initialized in this sandbox. */
    private boolean startInitContainers(SandboxInstance sandbox) {
        for (var container :
                situation.containers().stream().filter(PodContainer::isInitOrSidecar).toList()) {
            boolean passed = situation.isPassed(container);
            if (container.role() == PodContainer.Role.SIDECAR) {
                startIfDue(container, sandbox, false);
                if (!passed && !hasStarted(container)) {
                    return false;
                }
            } else if (!passed && !hasSucceededFor(sandbox, container)) {
                startIfDue(container, sandbox, true);
                return false;
            }
        }
        return true;
    }

    /** Init containers run again in a new sandbox, unless the pod must never run anything twice. */
    private boolean hasSucceededFor(SandboxInstance sandbox, PodContainer init) {
        boolean once = situation.restartPolicy().equals("Never");
        return situation
                .findExit(init)
                .filter(exit -> !situation.failed(init, exit) && !situation.restarts(init, exit))
                .filter(exit -> once || exit.sandboxId().equals(sandbox.id()))
                .isPresent();
    }

    private boolean hasStarted(PodContainer container) {
        return runtime.findLatest(container.name())
                .filter(instance -> situation.probes(instance).started())
                .isPresent();
    }

    private boolean isInPostStart(PodContainer container) {
        return runtime.findLatest(container.name())
                .filter(ContainerInstance::running)
                .filter(instance -> situation.progress().inPostStart().contains(instance.id()))
                .isPresent();
    }

    private void startIfDue(PodContainer container, SandboxInstance sandbox, boolean mustRun) {
        Optional<ContainerInstance> found = runtime.findLatest(container.name());
        if (found.isEmpty()) {
            actions.add(new PodAction.Start(container, 0, 0));
            return;
        }
        ContainerInstance latest = found.get();
        if (latest.created() && latest.sandboxId().equals(sandbox.id())) {
            actions.add(new PodAction.Resume(container, latest.id()));
        } else if (latest.created() || latest.startWasCanceled()) {
            actions.add(new PodAction.Remove(latest));
        } else if (latest.exited() && (mustRun || situation.restarts(container, latest))) {
            Duration left = situation.backoffLeft(container, latest);
            int crashes = latest.hasOtherImageThan(container.spec()) ? 0 : latest.crashes() + 1;
            actions.add(
                    left.isPositive()
                            ? new PodAction.BackOff(container, latest.id(), left)
                            : new PodAction.Start(container, latest.attempt() + 1, crashes));
        }
    }

    private void removeOldInstances() {
        for (var container : situation.containers()) {
            runtime.instances(container.name()).stream()
                    .skip(INSTANCES_KEPT)
                    .filter(instance -> !instance.alive() && !instance.lost())
                    .forEach(instance -> actions.add(new PodAction.Remove(instance)));
        }
        for (var sandbox : runtime.sandboxes()) {
            if (isStopped(sandbox)
                    && runtime.containers().stream()
                            .noneMatch(instance -> instance.sandboxId().equals(sandbox.id()))) {
                actions.add(new PodAction.RemoveSandbox(sandbox.id()));
            }
        }
    }

    private boolean isStopped(SandboxInstance sandbox) {
        return situation.progress().stoppedSandboxes().contains(sandbox.id());
    }

    private Duration gracePeriod() {
        return gracePeriod(situation.pod());
    }

    /** The grace period of the pod's deletion, or else that of its spec. */
    public static Duration gracePeriod(Pod pod) {
        return seconds(
                Optional.ofNullable(pod.getMetadata().getDeletionGracePeriodSeconds())
                        .or(() ->
                                Optional.ofNullable(
                                        pod.getSpec().getTerminationGracePeriodSeconds()))
                        .orElse(30L));
    }

    /** A user's number of seconds, limited to 68 years so that nanoseconds do not overflow. */
    public static Duration seconds(long seconds) {
        return Duration.ofSeconds(Math.clamp(seconds, 0, Integer.MAX_VALUE));
    }
}

package io.trireme.node.kubelet.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.v1.Cri;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A pod and what its node holds of it, for tests of the pure plans. */
public final class Scene {
    static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    final Pod pod;
    final List<SandboxInstance> sandboxes = new ArrayList<>();
    final List<ContainerInstance> instances = new ArrayList<>();
    final Map<String, ProbeState> probes = new HashMap<>();
    final Set<String> inPostStart = new HashSet<>();
    final Set<String> mustRestart = new HashSet<>();
    final Set<String> stopped = new HashSet<>();
    final Map<String, Problem> waiting = new HashMap<>();
    Optional<Problem> failure = Optional.empty();

    Scene(String spec) {
        pod = pod(spec);
    }

    /** A pod named web with this spec: JSON in which single quotes stand for double ones. */
    public static Pod pod(String spec) {
        String json =
                "{'metadata':{'name':'web','namespace':'shop','uid':'u1','generation':1},'status':{},'spec':"
                        + spec
                        + "}";
        return ObjectCodec.read(json.replace('\'', '"').getBytes(UTF_8), Pod.class);
    }

    Scene sandbox(boolean ready) {
        int attempt = sandboxes.size();
        sandboxes.add(
                new SandboxInstance(
                        "s" + attempt, attempt, ready, ready ? List.of("10.244.0.5") : List.of()));
        return this;
    }

    Scene running(String name) {
        probes.put(name + next(name), new ProbeState(true, true, Optional.empty()));
        return add(
                name,
                Duration.ZERO,
                status -> status.setState(Cri.ContainerState.CONTAINER_RUNNING));
    }

    Scene exited(String name, int code) {
        return add(name, Duration.ZERO, status -> status.setExitCode(code));
    }

    /** Adds an instance, exited unless changed, to the latest sandbox. Its id is NAME + attempt. */
    Scene add(String name, Duration sinceExit, Consumer<Cri.ContainerStatus.Builder> change) {
        int attempt = next(name);
        var status =
                Cri.ContainerStatus.newBuilder()
                        .setId(name + attempt)
                        .setMetadata(
                                Cri.ContainerMetadata.newBuilder()
                                        .setName(name)
                                        .setAttempt(attempt))
                        .setState(Cri.ContainerState.CONTAINER_EXITED)
                        .putAnnotations(RuntimeLabels.CRASHES, String.valueOf(attempt));
        change.accept(status);
        instances.add(new ContainerInstance(status.build(), sandboxes.getLast().id(), sinceExit));
        return this;
    }

    Scene deleted(long graceSeconds) {
        pod.getMetadata().setDeletionTimestamp(NOW.toString());
        pod.getMetadata().setDeletionGracePeriodSeconds(graceSeconds);
        return this;
    }

    private int next(String name) {
        return (int) instances.stream().filter(instance -> instance.name().equals(name)).count();
    }

    PodSituation situation() {
        return new PodSituation(
                pod,
                new RuntimePod(sandboxes, instances).withLostContainers(pod.getStatus()),
                new PodProgress(
                        probes,
                        inPostStart,
                        mustRestart,
                        stopped,
                        waiting,
                        Optional.empty(),
                        failure));
    }

    PodStatus status() {
        return new PodStatusPlan(List.of("192.0.2.1", "2001:db8::1"), "containerd")
                .plan(situation(), pod.getStatus(), Optional.empty(), NOW);
    }

    /** The plan, with a comma between its actions. */
    String plan() {
        return PodPlan.plan(situation()).stream()
                .map(Scene::describe)
                .collect(Collectors.joining(", "));
    }

    private static String describe(PodAction action) {
        return switch (action) {
            case PodAction.RunSandbox(var attempt) -> "run s" + attempt;
            case PodAction.StopSandbox(var id) -> "stop " + id;
            case PodAction.RemoveSandbox(var id) -> "remove " + id;
            case PodAction.Start start -> "start " + start.container().name() + start.attempt();
            case PodAction.Resume resume -> "resume " + resume.id();
            case PodAction.BackOff wait -> "wait " + wait.left().toSeconds() + "s";
            case PodAction.Resize resize -> "resize " + resize.id();
            case PodAction.Remove(var instance) -> "remove " + instance.id();
            case PodAction.Stop stop ->
                    (stop.restart() ? "restart " : "stop ")
                            + stop.id()
                            + " in "
                            + stop.gracePeriod().toSeconds()
                            + "s"
                            + (stop.after().isEmpty()
                                    ? ""
                                    : " after " + String.join("+", stop.after()));
        };
    }
}

package io.trireme.node.kubelet.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.cgroup.CgroupPaths;
import io.trireme.node.kubelet.image.BusyboxImages;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.task.HealthTracker.Health;
import io.trireme.node.task.HealthTracker.State;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

final class SandboxProbeTest {
    private final List<String> sandboxes = new ArrayList<>();
    private final SandboxProbe probe =
            new SandboxProbe(
                    (ContainerRuntime)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {ContainerRuntime.class},
                                    (_, method, arguments) ->
                                            respond(method.getName(), arguments[0].toString())),
                    () -> {
                        if (this.cgroupsFail) {
                            throw new IOException("no bus");
                        }
                    });
    private boolean cgroupsFail;
    private boolean pluginMissing;
    private boolean pauseMissing;
    private Map<String, String> labels = Map.of();
    private int started;

    /** Like containerd, this keeps a sandbox whose network it cannot set up or tear down. */
    private Object respond(String call, String argument) {
        if (call.equals("sandboxes")) {
            return sandboxes.stream()
                    .map(id -> Cri.PodSandbox.newBuilder().setId(id).putAllLabels(labels).build())
                    .toList();
        }
        if (call.equals("findImage")) {
            pauseMissing = false;
            return Optional.of(Cri.Image.getDefaultInstance());
        }
        if (pauseMissing) {
            throw new CriException(
                    CriException.Kind.OTHER, "Unknown", "cannot pull " + BusyboxImages.PAUSE);
        }
        if (call.equals("runSandbox")) {
            sandboxes.add("%064x".formatted(++started));
        }
        if (pluginMissing) {
            throw new CriException(
                    CriException.Kind.OTHER,
                    "Unknown",
                    "sandbox \"" + sandboxes.getLast() + "\": no plugin");
        }
        return call.equals("removeSandbox") ? sandboxes.remove(argument) : sandboxes.getLast();
    }

    private Health sync(int podFailures, boolean reported) throws InterruptedException {
        probe.sync(podFailures, reported, Cri.PodSandboxConfig::getDefaultInstance);
        return probe.health().health();
    }

    @Test
    void podWithTheProbesLabelKeepsItsSandbox() throws Exception {
        labels = Map.of(RuntimeLabels.SANDBOX_PROBE, "true", RuntimeLabels.POD_UID, "uid");
        sandboxes.add("pod");
        sync(0, false);
        assertEquals(List.of("pod"), sandboxes);
    }

    @Test
    void probeRetriesOnceTheBuiltInSandboxImageIsPresent() throws Exception {
        pauseMissing = true;
        assertEquals(State.HEALTHY, sync(1, false).state());
        assertEquals(1, started);
    }

    @Test
    void withoutAFailureOnlyLeftoversAreRemoved() throws Exception {
        sandboxes.add("left");
        sync(0, false);
        assertEquals(0, started);
        assertEquals(List.of(), sandboxes);
    }

    @Test
    void badPodCausesOneProbeAndNoFailure() throws Exception {
        for (int failures = 1; failures < 10; failures++) {
            assertEquals(State.HEALTHY, sync(failures, false).state());
        }
        assertEquals(1, started);
        assertEquals(List.of(), sandboxes);
    }

    @Test
    void brokenNodeRecoversWithoutAnotherPod() throws Exception {
        pluginMissing = true;
        for (int i = 0; i < 10; i++) {
            assertEquals("cannot start a pod sandbox: sandbox: no plugin", sync(1, false).cause());
        }
        assertEquals(3, sandboxes.size());

        pluginMissing = false;
        assertEquals(State.HEALTHY, sync(1, false).state());
        assertEquals(List.of(), sandboxes);
    }

    @Test
    void nodeThatCannotCreateCgroupsFailsUntilItCan() throws Exception {
        cgroupsFail = true;
        assertEquals(
                "cannot create a pod's cgroup: java.io.IOException: no bus",
                sync(1, false).cause());

        cgroupsFail = false;
        assertEquals(State.HEALTHY, sync(1, false).state());
    }

    @Test
    void restartedAgentProbesIfTheNodeHasTheCondition() throws Exception {
        assertEquals(State.HEALTHY, sync(0, true).state());
    }

    @Test
    void probeRunsInTheCgroupOfAllPodsUnderEitherDriver() {
        assertEquals(
                CgroupPaths.ofAllPods().stream().map(path -> "/" + path).sorted().toList(),
                Stream.of(false, true)
                        .map(systemd -> SandboxProbe.config(systemd, true, "u", Path.of("logs")))
                        .map(config -> config.getLinux().getCgroupParent())
                        .toList());
    }
}

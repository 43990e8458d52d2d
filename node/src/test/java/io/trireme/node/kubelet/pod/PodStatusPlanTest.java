package io.trireme.node.kubelet.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class PodStatusPlanTest {
    private static final String PLAIN = "{'containers':[{'name':'a','image':'i'}]}";
    private static final String ONCE = "{'restartPolicy':'Never','containers':[{'name':'a'}]}";

    private static String condition(PodStatus status, String type) {
        var condition =
                status.getConditions().stream()
                        .filter(one -> one.getType().equals(type))
                        .findFirst()
                        .orElseThrow();
        return Stream.of(condition.getStatus(), condition.getReason(), condition.getMessage())
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
    }

    private static ContainerStatus first(PodStatus status) {
        return status.getContainerStatuses().getFirst();
    }

    @Test
    void runningPodIsReadyAndHasItsAddresses() {
        PodStatus status = new Scene(PLAIN).sandbox(true).running("a").status();
        assertEquals("Running", status.getPhase());
        assertEquals("10.244.0.5", status.getPodIP());
        assertEquals("192.0.2.1", status.getHostIP());
        assertEquals("True", condition(status, "Ready"));
        assertEquals("containerd://a0", first(status).getContainerID());
    }

    @Test
    void initializingPodNamesWhatItWaitsFor() {
        PodStatus status =
                new Scene(
                                "{'initContainers':[{'name':'x'},{'name':'y'}],'containers':[{'name':'a'}]}")
                        .sandbox(true)
                        .exited("x", 0)
                        .running("y")
                        .status();
        assertEquals("Pending", status.getPhase());
        assertEquals(
                "False ContainersNotInitialized containers with incomplete status: [y]",
                condition(status, "Initialized"));
        assertEquals(
                "False ContainersNotReady containers with unready status: [a]",
                condition(status, "Ready"));
        assertEquals("PodInitializing", first(status).getState().getWaiting().getReason());
    }

    @Test
    void crashLoopShowsTheLastExit() {
        PodStatus status = new Scene(PLAIN).sandbox(true).exited("a", 1).exited("a", 2).status();
        assertEquals("Running", status.getPhase());
        assertEquals(
                new ContainerStateWaiting(
                        "back-off 10s restarting failed container=a pod=web_shop(u1)",
                        "CrashLoopBackOff"),
                first(status).getState().getWaiting());
        assertEquals(2, first(status).getLastState().getTerminated().getExitCode());
        assertEquals(1, first(status).getRestartCount());
    }

    @ParameterizedTest
    @CsvSource({"0,Succeeded,False PodCompleted", "3,Failed,False PodFailed"})
    void terminalPhaseWaitsUntilTheSandboxIsStopped(int code, String phase, String ready) {
        var scene = new Scene(ONCE).sandbox(true).exited("a", code);
        scene.pod.setStatus(scene.status());
        assertEquals("Running", scene.status().getPhase());
        scene.sandboxes.set(0, new SandboxInstance("s0", 0, false, List.of()));
        scene.stopped.add("s0");
        assertEquals(phase, scene.status().getPhase());
        assertEquals(ready, condition(scene.status(), "Ready"));
        assertEquals("10.244.0.5", scene.status().getPodIP());
    }

    @Test
    void failureOfTheKubeletOverridesACleanExit() {
        var scene = new Scene(PLAIN).sandbox(false).exited("a", 0);
        scene.stopped.add("s0");
        scene.failure = Optional.of(new Problem("DeadlineExceeded", "too long"));
        assertEquals("Failed", scene.status().getPhase());
        assertEquals("DeadlineExceeded", scene.status().getReason());
    }

    @Test
    void containerInItsPostStartHookIsNotRunningYet() {
        var scene = new Scene(PLAIN).sandbox(true).running("a");
        scene.inPostStart.add("a0");
        assertEquals(
                "ContainerCreating", first(scene.status()).getState().getWaiting().getReason());
    }

    @Test
    void readinessGateKeepsThePodUnready() {
        PodStatus status =
                new Scene("{'readinessGates':[{'conditionType':'lb'}],'containers':[{'name':'a'}]}")
                        .sandbox(true)
                        .running("a")
                        .status();
        assertEquals("True", condition(status, "ContainersReady"));
        assertEquals(
                "False ReadinessGatesNotReady corresponding condition of pod readiness gate \"lb\" does not exist.",
                condition(status, "Ready"));
    }

    @Test
    void runningContainerThatTheRuntimeLostFailsAPodThatNeverRestarts() {
        var scene = new Scene(ONCE).sandbox(true).running("a");
        scene.pod.setStatus(scene.status());
        scene.instances.clear();
        scene.sandboxes.clear();
        assertEquals("Failed", scene.status().getPhase());
        assertEquals(
                "ContainerStatusUnknown",
                first(scene.status()).getState().getTerminated().getReason());
    }

    @Test
    void mergeKeepsTheFieldsOfOthersAndIsStable() {
        var stored = new PodStatus();
        stored.setQosClass("BestEffort");
        stored.getConditions()
                .add(
                        new PodConditionBuilder()
                                .withType("DisruptionTarget")
                                .withStatus("True")
                                .build());
        PodStatus computed = new Scene(PLAIN).sandbox(true).running("a").status();

        PodStatus merged = PodStatusPlan.merge(stored, computed);

        assertEquals("BestEffort", merged.getQosClass());
        assertEquals("True", condition(merged, "DisruptionTarget"));
        PodStatus asRead = ObjectCodec.copy(merged);
        assertEquals(asRead, PodStatusPlan.merge(asRead, computed));
    }

    @Test
    void hostNetworkPodHasBothAddressesOfTheNode() {
        PodStatus status = new Scene("{'hostNetwork':true,'containers':[{'name':'a'}]}").status();
        assertEquals(
                List.of(new HostIP("192.0.2.1"), new HostIP("2001:db8::1")), status.getHostIPs());
        assertEquals(List.of(new PodIP("192.0.2.1"), new PodIP("2001:db8::1")), status.getPodIPs());
    }

    @Test
    void allocatedResourcesAreTheSumOfTheRequests() {
        String requests =
                "'resources':{'requests':{'cpu':'500m','ephemeral-storage':'1M','memory':'512Mi'}}";
        var scene =
                new Scene(
                        "{'containers':[{'name':'a',%1$s},{'name':'b',%1$s}]}".formatted(requests));
        assertEquals(
                "{cpu=1, ephemeral-storage=2M, memory=1Gi}",
                scene.status().getAllocatedResources().toString());
    }

    @Test
    void podReportsOneAddressOfEachFamily() {
        var scene = new Scene(PLAIN);
        scene.sandboxes.add(
                new SandboxInstance(
                        "s0", 0, true, List.of("10.0.0.1", "10.0.0.2", "fd00::1", "fd00::2")));
        assertEquals(
                List.of(new PodIP("10.0.0.1"), new PodIP("fd00::1")), scene.status().getPodIPs());
    }

    @Test
    void removedInitContainerOfAnInitializedPodHasCompleted() {
        var scene =
                new Scene("{'initContainers':[{'name':'x'}],'containers':[{'name':'a'}]}")
                        .sandbox(true)
                        .running("a");
        ContainerStatus init = scene.status().getInitContainerStatuses().getFirst();
        assertEquals("Completed", init.getState().getTerminated().getReason());
        assertTrue(init.getReady());
    }
}

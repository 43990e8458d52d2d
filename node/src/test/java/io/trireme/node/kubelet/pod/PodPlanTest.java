package io.trireme.node.kubelet.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.v1.Cri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

class PodPlanTest {
    private static final String PLAIN = "{'containers':[{'name':'a','image':'i'}]}";
    private static final String LAYERED =
            """
            {'initContainers':[{'name':'init'},{'name':'proxy','restartPolicy':'Always'},
                               {'name':'log','restartPolicy':'Always'}],
             'containers':[{'name':'a'},{'name':'b'}]}\
            """;

    @Test
    void sandboxComesBeforeContainers() {
        assertEquals("run s0", new Scene(PLAIN).plan());
        assertEquals("start a0", new Scene(PLAIN).sandbox(true).plan());
        assertEquals("", new Scene(PLAIN).sandbox(true).running("a").plan());
    }

    @Test
    void initContainersAndSidecarsStartOneAfterAnother() {
        var scene = new Scene(LAYERED).sandbox(true);
        assertEquals("start init0", scene.plan());
        assertEquals("start proxy0", scene.exited("init", 0).plan());
        scene.running("proxy").probes.put("proxy0", ProbeState.NOT_STARTED);
        assertEquals("", scene.plan());
        scene.probes.put("proxy0", new ProbeState(true, false, Optional.empty()));
        assertEquals("start log0", scene.plan());
        assertEquals("start a0, start b0", scene.running("log").plan());
    }

    @Test
    void crashedSidecarRestartsWithoutHoldingUpTheOthers() {
        var scene =
                new Scene(LAYERED)
                        .sandbox(true)
                        .exited("init", 0)
                        .exited("proxy", 0)
                        .running("log")
                        .running("a")
                        .exited("b", 1);
        assertEquals("start proxy1, start b1", scene.plan());
    }

    @Test
    void postStartHookHoldsUpLaterContainers() {
        var scene =
                new Scene("{'containers':[{'name':'a'},{'name':'b'}]}").sandbox(true).running("a");
        scene.inPostStart.add("a0");
        assertEquals("", scene.plan());
    }

    @ParameterizedTest
    @CsvSource({
        "Always,0,start a1",
        "OnFailure,0,stop s0",
        "OnFailure,1,start a1",
        "Never,1,stop s0"
    })
    void restartPolicyDecidesAfterAnExit(String policy, int code, String plan) {
        var scene = new Scene("{'restartPolicy':'" + policy + "','containers':[{'name':'a'}]}");
        assertEquals(plan, scene.sandbox(true).exited("a", code).plan());
    }

    @ParameterizedTest
    @CsvSource({"42,start a1", "1,stop s0"})
    void containerRulesOverrideThePodsPolicy(int code, String plan) {
        var scene =
                new Scene(
                        """
                        {'containers':[{'name':'a','restartPolicy':'Never','restartPolicyRules':
                          [{'action':'Restart','exitCodes':{'operator':'In','values':[42]}}]}]}\
                        """);
        assertEquals(plan, scene.sandbox(true).exited("a", code).plan());
    }

    @ParameterizedTest
    @CsvSource({
        "1,3,wait 7s",
        "1,10,start a1",
        "3,0,wait 40s",
        "6,0,wait 300s",
        "2000000000,0,wait 300s"
    })
    void crashLoopBackOffDoublesUpToFiveMinutes(String crashes, int secondsSinceExit, String plan) {
        var scene = new Scene(PLAIN).sandbox(true);
        scene.add(
                "a",
                Duration.ofSeconds(secondsSinceExit),
                it -> it.putAnnotations(RuntimeLabels.CRASHES, crashes));
        assertEquals(plan, scene.plan());
    }

    @Test
    void tenMinutesOfRunningResetTheBackOff() {
        var scene = new Scene(PLAIN).sandbox(true);
        scene.add(
                "a",
                Duration.ZERO,
                it ->
                        it.putAnnotations(RuntimeLabels.CRASHES, "5")
                                .setStartedAt(1)
                                .setFinishedAt(Duration.ofMinutes(11).toNanos()));
        assertEquals("start a1", scene.plan());
    }

    @Test
    void sidecarsStopLastInReverseOrder() {
        var scene =
                new Scene(LAYERED)
                        .sandbox(true)
                        .exited("init", 0)
                        .running("proxy")
                        .running("log")
                        .running("a")
                        .running("b")
                        .deleted(7);
        assertEquals(
                "stop b0 in 7s, stop a0 in 7s, stop log0 in 7s after b0+a0, stop proxy0 in 7s after b0+a0+log0",
                scene.plan());
    }

    @Test
    void sidecarStopsWhenTheAppContainersHaveCompleted() {
        var scene =
                new Scene(
                        "{'restartPolicy':'Never','initContainers':[{'name':'proxy','restartPolicy':'Always'}],'containers':[{'name':'a'}]}");
        assertEquals(
                "stop proxy0 in 30s", scene.sandbox(true).running("proxy").exited("a", 0).plan());
    }

    @Test
    void largestGracePeriodDoesNotOverflow() {
        var scene = new Scene(PLAIN).sandbox(true).running("a").deleted(Long.MAX_VALUE);
        assertEquals("stop a0 in 2147483647s", scene.plan());
    }

    @Test
    void failedLivenessProbeUsesItsOwnGracePeriodAndRestartsAfterACleanExit() {
        String spec =
                "{'restartPolicy':'OnFailure','containers':[{'name':'a','livenessProbe':{'terminationGracePeriodSeconds':4}}]}";
        var scene = new Scene(spec).sandbox(true).running("a");
        scene.probes.put("a0", new ProbeState(true, false, Optional.of(ProbeKind.LIVENESS)));
        assertEquals("restart a0 in 4s", scene.plan());

        var after = new Scene(spec).sandbox(true).exited("a", 0);
        after.mustRestart.add("a0");
        assertEquals("start a1", after.plan());
    }

    @Test
    void newImageRestartsTheContainerWithoutBackOff() {
        var running = new Scene(PLAIN).sandbox(true);
        running.add(
                "a",
                Duration.ZERO,
                it ->
                        it.setState(Cri.ContainerState.CONTAINER_RUNNING)
                                .putAnnotations(RuntimeLabels.IMAGE, "old"));
        assertEquals("restart a0 in 30s", running.plan());

        var crashing = new Scene(PLAIN).sandbox(true).exited("a", 1);
        crashing.add("a", Duration.ZERO, it -> it.putAnnotations(RuntimeLabels.IMAGE, "old"));
        assertEquals("start a2", crashing.plan());
    }

    @ParameterizedTest
    @CsvSource({"NotRequired,resize a0", "RestartContainer,restart a0 in 30s"})
    void resizeFollowsItsPolicy(String policy, String plan) {
        var scene =
                new Scene(
                        "{'containers':[{'name':'a','resources':{'limits':{'memory':'64Mi'}},'resizePolicy':[{'resourceName':'memory','restartPolicy':'"
                                + policy
                                + "'}]}]}");
        var old =
                Cri.ContainerResources.newBuilder()
                        .setLinux(
                                Cri.LinuxContainerResources.newBuilder()
                                        .setCpuShares(2)
                                        .setMemoryLimitInBytes(32 << 20));
        scene.sandbox(true)
                .add(
                        "a",
                        Duration.ZERO,
                        it -> it.setState(Cri.ContainerState.CONTAINER_RUNNING).setResources(old));
        assertEquals(plan, scene.plan());
    }

    @ParameterizedTest
    @CsvSource({
        "NotRequired,100,100,''",
        "RestartContainer,100,100,restart a0 in 30s",
        "RestartContainer,200,100,''",
        "RestartContainer,100,200,''"
    })
    void newMemoryRequestRestartsOnlyIfThePolicyAsks(
            String policy, String atStart, String reported, String plan) {
        var scene =
                new Scene(
                        "{'containers':[{'name':'a','resources':{'requests':{'memory':'%s'}},'resizePolicy':[{'resourceName':'memory','restartPolicy':'%s'}]}]}"
                                .formatted(reported, policy));
        var cgroup =
                Cri.ContainerResources.newBuilder()
                        .setLinux(Cri.LinuxContainerResources.newBuilder().setCpuShares(2));
        scene.sandbox(true)
                .add(
                        "a",
                        Duration.ZERO,
                        it ->
                                it.setState(Cri.ContainerState.CONTAINER_RUNNING)
                                        .setResources(cgroup)
                                        .putAnnotations(RuntimeLabels.MEMORY_REQUEST, atStart));
        scene.pod.setStatus(ObjectCodec.copy(scene.status()));

        scene.pod
                .getSpec()
                .getContainers()
                .getFirst()
                .getResources()
                .setRequests(Map.of("memory", new Quantity("200")));

        assertEquals(plan, scene.plan());
    }

    @Test
    void deadSandboxIsReplacedAndInitContainersRunAgain() {
        String spec = "{'initContainers':[{'name':'init'}],'containers':[{'name':'a'}]}";
        assertEquals(
                "restart a0 in 30s",
                new Scene(spec).sandbox(false).exited("init", 0).running("a").plan());
        var scene = new Scene(spec).sandbox(false).exited("init", 0).exited("a", 137);
        assertEquals("stop s0", scene.plan());
        scene.stopped.add("s0");
        assertEquals("run s1", scene.plan());
        assertEquals("start init1", scene.sandbox(true).plan());
    }

    @Test
    void containerThatAKilledAgentOnlyCreatedIsStartedNotCreatedAgain() {
        var scene = new Scene(PLAIN).sandbox(true);
        scene.add("a", Duration.ZERO, it -> it.setState(Cri.ContainerState.CONTAINER_CREATED));
        assertEquals("resume a0", scene.plan());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "failed to create containerd task: context canceled",
                "failed to create containerd task: failed to get task pid: context canceled: unknown",
                "failed to create containerd task: failed to get task pid: context deadline exceeded: unknown",
                "failed to create containerd task: failed to start shim: start failed: : signal: killed: unknown"
            })
    void startThatAKilledAgentCanceledDoesNotFailThePod(String message) {
        var scene = afterStartError(message);
        assertEquals("remove a0", scene.plan());
        assertEquals("Pending", scene.status().getPhase());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "failed to start containerd task \"a0\": context canceled: unknown",
                "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: signal: killed: unknown"
            })
    void startThatMayHaveRunOrFailedByItselfCountsAsARun(String message) {
        var scene = afterStartError(message);
        assertEquals("stop s0", scene.plan());
        scene.stopped.add("s0");
        assertEquals("Failed", scene.status().getPhase());
    }

    private static Scene afterStartError(String message) {
        var scene =
                new Scene("{'restartPolicy':'Never','containers':[{'name':'a'}]}").sandbox(true);
        scene.add(
                "a",
                Duration.ZERO,
                it -> it.setExitCode(128).setReason("StartError").setMessage(message));
        return scene;
    }

    @Test
    void completedContainerDoesNotRunAgainAfterTheRuntimeLostIt() {
        var scene =
                new Scene("{'restartPolicy':'OnFailure','containers':[{'name':'a'},{'name':'b'}]}");
        scene.pod.setStatus(scene.sandbox(true).exited("a", 0).running("b").status());
        scene.instances.clear();
        assertEquals("start b1", scene.plan());
    }

    private static final String RESTART_ALL =
            "'restartPolicyRules':[{'action':'RestartAllContainers','exitCodes':{'operator':'NotIn','values':[0]}}]";

    @Test
    void restartOfAllContainersKillsTheOthersAndBeginsWithInit() {
        var scene =
                new Scene(
                        "{'restartPolicy':'Never','initContainers':[{'name':'init'}],'containers':[{'name':'a',"
                                + RESTART_ALL
                                + "},{'name':'b'}]}");
        assertEquals(
                "restart b0 in 0s",
                scene.sandbox(true).exited("init", 0).exited("a", 88).running("b").plan());
        assertEquals("True", scene.status().getConditions().getLast().getStatus());
        scene.instances.removeLast();
        assertEquals("start init1", scene.exited("b", 137).plan());
        assertEquals(
                "start a1, start b1",
                scene.add(
                                "init",
                                Duration.ZERO,
                                status -> status.putAnnotations(RuntimeLabels.ROUND, "1"))
                        .plan());
        assertEquals("False", scene.status().getConditions().getLast().getStatus());
    }

    @ParameterizedTest
    @CsvSource({"1,stop s0", "3,start proxy1"})
    void sidecarRestartsAllContainersOnlyIfItExitedBeforeThem(long appFinishedAt, String plan) {
        var scene =
                new Scene(
                        "{'restartPolicy':'Never','initContainers':[{'name':'proxy','restartPolicy':'Always',"
                                + RESTART_ALL
                                + "}],'containers':[{'name':'a'}]}");
        scene.sandbox(true)
                .add("proxy", Duration.ZERO, status -> status.setExitCode(143).setFinishedAt(2));
        assertEquals(
                plan,
                scene.add("a", Duration.ZERO, status -> status.setFinishedAt(appFinishedAt))
                        .plan());
    }

    @Test
    void onlyTheLastTwoInstancesAreKept() {
        assertEquals(
                "remove a0",
                new Scene(PLAIN).sandbox(true).exited("a", 1).exited("a", 1).running("a").plan());
    }

    @Test
    void ephemeralContainerRunsOnceAndDoesNotWaitForInit() {
        var scene =
                new Scene(
                        "{'initContainers':[{'name':'init'}],'containers':[{'name':'a'}],'ephemeralContainers':[{'name':'debug'}]}");
        assertEquals("start debug0", scene.sandbox(true).running("init").plan());
        assertEquals("", scene.exited("debug", 1).plan());
    }

    @ParameterizedTest
    @CsvSource({"Always,start x1", "OnFailure,start x1", "Never,stop s0"})
    void initContainerThatLostAProcessToTheOomKillerHasFailed(String policy, String plan) {
        var scene =
                new Scene(
                                "{'restartPolicy':'%s','initContainers':[{'name':'x'}],'containers':[{'name':'a'}]}"
                                        .formatted(policy))
                        .sandbox(true)
                        .add("x", Duration.ZERO, status -> status.setReason("OOMKilled"));
        assertEquals(plan, scene.plan());
        assertEquals("", scene.running("a").plan());
    }

    @ParameterizedTest
    @CsvSource({"NotIn,0,stop s0", "In,137,stop s0", "In,0,start x1"})
    void restartRuleOfAnOomKilledInitContainerMatchesItsOwnExitCode(
            String operator, int code, String plan) {
        var scene =
                new Scene(
                        "{'restartPolicy':'Never','initContainers':[{'name':'x','restartPolicyRules':[{'action':'RestartAllContainers','exitCodes':{'operator':'%s','values':[%d]}}]}],'containers':[{'name':'a'}]}"
                                .formatted(operator, code));
        scene.sandbox(true).add("x", Duration.ZERO, status -> status.setReason("OOMKilled"));
        assertEquals(plan, scene.plan());
    }

    @Test
    void sidecarThatEndsAfterAnOomKilledInitContainerDoesNotRestartThePod() {
        var scene =
                new Scene(
                        "{'restartPolicy':'Never','initContainers':[{'name':'side','restartPolicy':'Always',"
                                + RESTART_ALL
                                + "},{'name':'x'}],'containers':[{'name':'a'}]}");
        scene.sandbox(true)
                .exited("side", 143)
                .add("x", Duration.ZERO, status -> status.setReason("OOMKilled"));
        assertEquals("stop s0", scene.plan());
    }
}

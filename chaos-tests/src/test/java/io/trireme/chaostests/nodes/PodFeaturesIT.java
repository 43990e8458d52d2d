package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.chaostests.cluster.ConcurrentTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Debug containers, RuntimeClasses, static pods and restart rules with real containers. */
@ExtendWith(SharedNodes.class)
@Tag("root")
final class PodFeaturesIT {
    private static final String NODE = "node-3";
    private static final String IMAGE = "localhost/trireme/busybox:1";

    private final RealNodes nodes;
    private final TestNamespace namespace;

    PodFeaturesIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    private String manifest(String name, String spec) {
        return "apiVersion: v1\nkind: Pod\nmetadata: {name: %s, namespace: %s}\nspec:\n  nodeName: %s\n  terminationGracePeriodSeconds: 1\n%s"
                .formatted(
                        name,
                        namespace.name(),
                        NODE,
                        spec.replace("BUSYBOX", "image: " + IMAGE).indent(2));
    }

    private void awaitLog(String pod, String container, String text) {
        await().untilAsserted(() ->
                assertEquals(
                        text, namespace.kubectl().run("logs", pod, "-c", container).out().strip()));
    }

    @ConcurrentTest
    void debugSeesItsTargetsProcessesAndTheNodesFiles() throws Exception {
        namespace.run("app", NODE, "exec sleep 1234");
        namespace.kubectl(
                "debug",
                "node/" + NODE,
                "--image=" + IMAGE,
                "--",
                "cat",
                "/host/proc/sys/kernel/hostname");
        namespace.awaitReady("app");
        namespace.kubectl(
                "debug",
                "app",
                "--image=" + IMAGE,
                "--target=main",
                "--container=debug",
                "--",
                "sh",
                "-c",
                "tr '\\0' ' ' </proc/1/cmdline");
        awaitLog("app", "debug", "sleep 1234");

        String debugger =
                namespace.client().pods().list().getItems().getLast().getMetadata().getName();
        assertTrue(debugger.startsWith("node-debugger-"), debugger);
        namespace.awaitPod(debugger, pod -> pod.getStatus().getPhase().equals("Succeeded"));
    }

    @Test
    @Tag("chaos")
    void overheadIsAddedToThePodsCgroupAndAResizeThatDoesNotFitWaits() throws Exception {
        String runtimeClass =
                "{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: %s}, handler: runc, overhead: {podFixed: {memory: 10Mi}}}"
                        .formatted(namespace.name());
        nodes.client().resource("---\n" + runtimeClass).create();
        String all =
                nodes.client()
                        .nodes()
                        .withName(NODE)
                        .require()
                        .getStatus()
                        .getAllocatable()
                        .get("cpu")
                        .toString();
        namespace.create(
                manifest(
                        "heavy",
                        "runtimeClassName: %s\ncontainers: [{name: main, BUSYBOX, command: [sleep, '1000'], resources: {requests: {cpu: 10m}, limits: {memory: 20Mi}}}]"
                                .formatted(namespace.name())));
        namespace.create(
                manifest(
                        "other",
                        "containers: [{name: main, BUSYBOX, command: [sleep, '1000'], resources: {requests: {cpu: 10m}}}]"));
        String uid = namespace.awaitReady("heavy").getMetadata().getUid();
        namespace.awaitReady("other");
        assertEquals(
                String.valueOf(30 << 20),
                nodes.on(NODE)
                        .output(
                                "sh",
                                "-c",
                                "cd /sys/fs/cgroup; cat memory/$0/memory.limit_in_bytes || cat $0/memory.max",
                                "kubepods/burstable/pod" + uid));

        resize(all);
        namespace.awaitPod("heavy", pod -> pendingResize(pod).equals(List.of("Deferred")));
        resize("20m");
        namespace.awaitPod(
                "heavy",
                pod ->
                        pendingResize(pod).isEmpty()
                                && pod.getStatus()
                                        .getContainerStatuses()
                                        .getFirst()
                                        .getResources()
                                        .getRequests()
                                        .get("cpu")
                                        .equals(new Quantity("20m")));
        namespace.kubectl("delete", "runtimeclass", namespace.name());
    }

    private void resize(String cpu) throws IOException, InterruptedException {
        namespace.kubectl(
                "patch",
                "pod",
                "heavy",
                "--subresource=resize",
                "-p",
                "{\"spec\":{\"containers\":[{\"name\":\"main\",\"resources\":{\"requests\":{\"cpu\":\""
                        + cpu
                        + "\"}}}]}}");
    }

    private static List<String> pendingResize(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals("PodResizePending"))
                .map(PodCondition::getReason)
                .toList();
    }

    @ConcurrentTest
    void staticPodHasAMirrorPodAndALogLink() throws Exception {
        Path file =
                Files.createDirectories(nodes.file(NODE, "/var/lib/trireme/manifests"))
                        .resolve("static.yaml");
        String name = "static-" + NODE;
        try {
            Files.writeString(
                    file,
                    manifest(
                            "static",
                            "containers: [{name: main, BUSYBOX, command: [sh, -c, 'echo started; sleep 1000']}]"));
            namespace.awaitReady(name);
            awaitLog(name, "main", "started");
            assertEquals(name, namespace.exec(name, "hostname"));
            String log =
                    nodes.on(NODE)
                            .output(
                                    "sh",
                                    "-c",
                                    "cat /var/log/containers/$0_main-*.log",
                                    name + "_" + namespace.name());
            assertTrue(log.endsWith("stdout F started"), log);
        } finally {
            Files.delete(file);
        }
        await().until(() -> namespace.client().pods().withName(name).get() == null);
        assertEquals(List.of(), nodes.containers(NODE, namespace.name()));
    }

    @Test
    @Tag("chaos")
    void restartOfAllContainersRunsInitAgainAndRereadsTheEnvFile() {
        namespace.create(
                manifest(
                        "again",
                        """
                        restartPolicy: Never
                        volumes: [{name: v, emptyDir: {}}]
                        initContainers:
                        - name: init
                          BUSYBOX
                          volumeMounts: [{name: v, mountPath: /v}]
                          command: [sh, -c, "echo >>/v/runs; echo \\"RUN='$(wc -l </v/runs)'\\" >/v/env"]
                        containers:
                        - name: main
                          BUSYBOX
                          env: [{name: RUN, valueFrom: {fileKeyRef: {volumeName: v, path: env, key: RUN}}}]
                          command: [sh, -c, 'echo run $RUN; test $RUN = 2 || exit 88']
                          restartPolicy: Never
                          restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [88]}}]
                        """));
        namespace.awaitPod("again", pod -> pod.getStatus().getPhase().equals("Succeeded"));
        awaitLog("again", "main", "run 2");
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.chaostests.upgrade.Release;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Real nodes of release 0.4.0 get this build. Each test builds on the one before. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("upgrade")
@Tag("root")
final class AgentUpgradeIT {
    private static final List<String> NODES = List.of("node-1", "node-2");

    /** An agent returns freed native memory every 30 s, and has done so twice at this age. */
    private static final Duration IDLE_AGE = Duration.ofSeconds(70);

    /** Each start of the container adds a line to its local volume and to its tmpfs. */
    private static final String DATABASE =
            """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: settings}
            data: {mode: before}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db}
            spec:
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec:
                  terminationGracePeriodSeconds: 1
                  securityContext: {runAsUser: 1000, fsGroup: 2000}
                  initContainers:
                  - {name: prepare, image: 'localhost/trireme/busybox:1', command: ['true']}
                  containers:
                  - name: main
                    image: localhost/trireme/busybox:1
                    command: [sh, -c, 'trap exit TERM; echo started | tee -a /data/starts /cache/starts; sleep 3600 & wait']
                    resources: {requests: {cpu: 10m}, limits: {memory: 64Mi}}
                    livenessProbe: {exec: {command: [cat, /data/starts]}, timeoutSeconds: 30}
                    volumeMounts:
                    - {name: data, mountPath: /data}
                    - {name: cache, mountPath: /cache}
                    - {name: settings, mountPath: /settings}
                    - {name: settings, mountPath: /first-mode, subPath: mode}
                  volumes:
                  - {name: cache, emptyDir: {medium: Memory}}
                  - {name: settings, configMap: {name: settings}}
              volumeClaimTemplates:
              - metadata: {name: data}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;

    private static RealNodes nodes;
    private static RunningCluster upgraded;
    private static TestNamespace namespace;

    @BeforeAll
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    static void runPodsOnTheRelease() throws Exception {
        nodes = RealNodes.up(Release.require(), 1, NODES.size());
        upgraded = nodes.cluster().with(TriremeScript.require());
        namespace = TestNamespace.create(nodes);
        namespace.create(DATABASE);
        namespace.run("finished", "node-1", "echo ran >>/out/finished");
        namespace.createExample();
        namespace.awaitReady("db-0");
        namespace.awaitPod("finished", pod -> "Succeeded".equals(pod.getStatus().getPhase()));
    }

    @AfterAll
    static void removeTheCluster() throws IOException {
        if (nodes != null) {
            try (var running = nodes) {
                running.cluster().copyLogs(Path.of("target", "upgrade-logs", "agents"));
            }
        }
    }

    @Test
    @Order(1)
    void podsKeepRunningAndNoRequestToTheirServiceFails() throws Exception {
        var loads = new ArrayList<SteadyLoad>();
        for (String node : NODES) {
            loads.add(SteadyLoad.start(namespace, node));
            namespace.awaitReady("load-" + node);
        }
        List<String> before = describePods();

        replace("server-1", upgraded);
        for (String node : NODES) {
            replace(node + "-agent", upgraded);
            // The kubelet serves this only after it has synced its pods.
            await().untilAsserted(() -> namespace.exec("load-" + node, "true"));
            for (SteadyLoad load : loads) {
                load.requireNoLoss();
            }
        }

        assertEquals(before, describePods());
        assertEquals(List.of("ran"), namespace.lines("node-1", "finished"));
        assertEquals("started", namespace.kubectl("logs", "db-0", "--container=main"));
        assertEquals(
                "started\nstarted", namespace.exec("db-0", "cat", "/data/starts", "/cache/starts"));
        namespace.client().pods().withLabelIn("app", "load-node-1", "load-node-2").delete();
    }

    @Test
    @Order(2)
    void newAgentUpdatesRestartsAndReplacesTheReleasesPod() throws Exception {
        namespace.kubectl("patch", "configmap/settings", "--patch={\"data\":{\"mode\":\"after\"}}");
        awaitFile("/settings/mode", "after");
        awaitFile("/first-mode", "before");

        // The container's end may also end this command, so its exit code says nothing.
        namespace.kubectl().run("exec", "db-0", "--", "kill", "1");
        awaitFile("/cache/starts", "started\nstarted");

        Pod old = namespace.pod("db-0");
        Path directory =
                nodes.file(
                        old.getSpec().getNodeName(),
                        "/var/lib/trireme/kubelet/pods/" + old.getMetadata().getUid());
        assertTrue(Files.exists(directory), directory::toString);
        namespace.client().pods().withName("db-0").delete();
        awaitFile("/data/starts", "started\nstarted\nstarted");
        assertFalse(Files.exists(directory), directory::toString);
    }

    @Test
    @Order(3)
    void newAgentRemovesTheReleasesContainers() throws Exception {
        namespace.client().apps().deployments().delete();
        namespace.client().apps().statefulSets().delete();
        namespace.client().pods().delete();

        for (String node : NODES) {
            await().untilAsserted(() ->
                    assertEquals(List.of(), nodes.containers(node, namespace.name())));
        }
    }

    /**
     * Rolls one agent back, so that both builds are idle side by side. No agent has an AOT cache.
     */
    @Test
    @Order(4)
    void idleAgentNeedsAtMostATenthMoreMemory() throws Exception {
        replace("node-1-agent", nodes.cluster());
        replace("node-2-agent", upgraded);

        long before = residentKibWhenIdle("node-1-agent");
        long after = residentKibWhenIdle("node-2-agent");

        String sizes = "idle agent: %d KiB in 0.4.0, %d KiB now".formatted(before, after);
        System.out.println(sizes);
        assertTrue(after <= before * 1.1, sizes);
    }

    private static void replace(String process, RunningCluster build)
            throws IOException, InterruptedException {
        build.stop(process);
        build.restart();
    }

    private static void awaitFile(String path, String content) {
        await().untilAsserted(() -> assertEquals(content, namespace.exec("db-0", "cat", path)));
    }

    /** Everything that a restart of a pod, of its sandbox or of a container would change. */
    private static List<String> describePods() throws IOException, InterruptedException {
        var lines = new ArrayList<String>();
        for (Pod pod : namespace.client().pods().list().getItems()) {
            var status = pod.getStatus();
            lines.add(
                    "%s %s %s ready=%s %s"
                            .formatted(
                                    pod.getMetadata().getName(),
                                    pod.getMetadata().getUid(),
                                    status.getPhase(),
                                    Readiness.isPodReady(pod),
                                    status.getContainerStatuses().stream()
                                            .map(ContainerStatus::getContainerID)
                                            .toList()));
        }
        for (String node : NODES) {
            lines.addAll(nodes.containers(node, namespace.name()));
        }
        return lines;
    }

    private static long residentKibWhenIdle(String agent) throws IOException {
        ProcessHandle process = upgraded.process(agent);
        Instant idle = process.info().startInstant().orElseThrow().plus(IDLE_AGE);
        await().until(() -> Instant.now().isAfter(idle));
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }
}

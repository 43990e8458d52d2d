package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.trireme.chaostests.cluster.ConcurrentTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The kubelet's behaviour with real containers. */
@ExtendWith(SharedNodes.class)
@Tag("root")
class KubeletIT {
    private static final String NODE = "node-2";

    private final RealNodes nodes;
    private final TestNamespace namespace;

    KubeletIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    /**
     * Creates a pod. In its spec, BUSYBOX stands for the image and a mount of {@code /out}, whose
     * files {@link #lines} reads.
     */
    private void create(String name, String spec) {
        String yaml =
                spec.replace(
                        "BUSYBOX",
                        "image: localhost/trireme/busybox:1, volumeMounts: [{name: out, mountPath: /out}]");
        Pod pod =
                new PodBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToLabels("app", name)
                        .endMetadata()
                        .build();
        pod.setSpec(
                namespace
                        .client()
                        .getKubernetesSerialization()
                        .unmarshal("---\n" + yaml, PodSpec.class));
        pod.getSpec().setNodeName(NODE);
        if (pod.getSpec().getTerminationGracePeriodSeconds() == null) {
            pod.getSpec().setTerminationGracePeriodSeconds(1L);
        }
        pod.getSpec()
                .getVolumes()
                .add(
                        new VolumeBuilder()
                                .withName("out")
                                .withNewHostPath("/tmp/" + namespace.name(), "DirectoryOrCreate")
                                .build());
        namespace.client().resource(pod).create();
    }

    private List<String> lines(String file) throws IOException {
        return namespace.lines(NODE, file);
    }

    private ContainerStatus awaitContainer(String pod, Predicate<ContainerStatus> wanted) {
        return namespace
                .awaitPod(
                        pod,
                        found -> found.getStatus().getContainerStatuses().stream().anyMatch(wanted))
                .getStatus()
                .getContainerStatuses()
                .getFirst();
    }

    private String awaitWaiting(String pod, String reason) {
        return awaitContainer(
                        pod,
                        status ->
                                status.getState().getWaiting() != null
                                        && reason.equals(
                                                status.getState().getWaiting().getReason()))
                .getState()
                .getWaiting()
                .getMessage();
    }

    private Pod awaitPhase(String pod, String phase) {
        return namespace.awaitPod(pod, found -> phase.equals(found.getStatus().getPhase()));
    }

    private String awaitExit(String pod) {
        var exit =
                awaitPhase(pod, "Failed")
                        .getStatus()
                        .getContainerStatuses()
                        .getFirst()
                        .getState()
                        .getTerminated();
        return exit.getReason() + " " + exit.getExitCode();
    }

    private void awaitEvent(String pod, String event) {
        await().untilAsserted(() ->
                assertTrue(
                        namespace.events(pod).contains(event),
                        () -> namespace.events(pod).toString()));
    }

    @ConcurrentTest
    void programsOnTheNodeReachTheKubeletOverLoopback() throws Exception {
        String curl = "curl --silent --noproxy '*' ";

        assertEquals(
                "ok", nodes.on(NODE).output("sh", "-c", curl + "http://127.0.0.1:10248/healthz"));
        assertEquals(
                "401",
                nodes.on(NODE)
                        .output(
                                "sh",
                                "-c",
                                curl
                                        + "-k -o /dev/null -w '%{http_code}' https://127.0.0.1:10250/pods"));
    }

    @ConcurrentTest
    void badPodsGetKubernetesReasons() {
        create("missing-image", "containers: [{name: main, image: localhost/trireme/missing:1}]");
        create(
                "never-pull",
                "containers: [{name: main, image: localhost/trireme/missing:1, imagePullPolicy: Never}]");
        create("bad-name", "containers: [{name: main, image: UPPER}]");
        create(
                "bad-command",
                "{restartPolicy: Never, containers: [{name: main, BUSYBOX, command: [/missing]}]}");
        create(
                "hungry",
                """
                restartPolicy: Never
                containers:
                - {name: main, BUSYBOX, command: [sh, -c, 'sleep 1; exec tail /dev/zero'], resources: {limits: {memory: 32Mi}}}
                """);
        create(
                "too-large",
                "containers: [{name: main, BUSYBOX, resources: {requests: {cpu: '100000'}}}]");

        assertEquals("StartError 128", awaitExit("bad-command"));
        assertEquals("OOMKilled 137", awaitExit("hungry"));
        assertEquals("OutOfcpu", awaitPhase("too-large", "Failed").getStatus().getReason());
        assertTrue(
                awaitWaiting("bad-name", "InvalidImageName").endsWith("invalid reference format"));
        assertEquals(
                "Container image \"localhost/trireme/missing:1\" is not present with pull policy of Never",
                awaitWaiting("never-pull", "ErrImageNeverPull"));
        assertTrue(
                awaitWaiting("missing-image", "ImagePullBackOff")
                        .startsWith(
                                "Back-off pulling image \"localhost/trireme/missing:1\": ErrImagePull"));
    }

    @ConcurrentTest
    void podGetsAUserNamespaceOrDoesNotStart() throws Exception {
        create(
                "mapped",
                "{hostUsers: false, containers: [{name: main, BUSYBOX, command: [sleep, '3600']}]}");

        var handlers =
                nodes.client().nodes().withName(NODE).require().getStatus().getRuntimeHandlers();
        if (handlers.stream().anyMatch(handler -> handler.getFeatures().getUserNamespaces())) {
            namespace.awaitReady("mapped");
            String map = namespace.exec("mapped", "cat", "/proc/self/uid_map");
            assertTrue(map.matches("0 +[1-9]\\d+ +65536"), map);
        } else {
            awaitEvent(
                    "mapped",
                    "UnsupportedField: The pod cannot start: this kubelet does not support spec.hostUsers: false (needs containerd 2.0 and runc 1.2)");
        }
    }

    @ConcurrentTest
    void podWaitsForItsConfigMapAndKeyAndThenSeesUpdates() throws Exception {
        create(
                "env",
                """
                containers:
                - {name: main, BUSYBOX, command: [sh, -c, 'echo $(COLOUR) >/out/env; exec sleep 1000'],
                   env: [{name: COLOUR, valueFrom: {configMapKeyRef: {name: settings, key: colour}}}]}
                """);
        create(
                "volume",
                """
                volumes: [{name: settings, configMap: {name: settings}}]
                containers:
                - {name: main, image: localhost/trireme/busybox:1, command: [sleep, '1000'], volumeMounts: [{name: settings, mountPath: /settings}]}
                """);
        assertEquals(
                "configmap \"settings\" not found",
                awaitWaiting("env", "CreateContainerConfigError"));
        awaitEvent(
                "volume",
                "FailedMount: MountVolume.SetUp failed for volume \"settings\" : configmap \"settings\" not found");

        namespace.kubectl("create", "configmap", "settings");
        namespace.awaitReady("volume");
        awaitEvent(
                "env",
                "Failed: Error: couldn't find key colour in ConfigMap "
                        + namespace.name()
                        + "/settings");

        namespace.kubectl(
                "patch", "configmap", "settings", "-p", "{\"data\":{\"colour\":\"blue\"}}");
        await().until(() -> lines("env"), List.of("blue")::equals);
        await().until(
                        () -> namespace.exec("volume", "sh", "-c", "cat /settings/colour || true"),
                        "blue"::equals);
    }

    @ConcurrentTest
    void terminationRunsPreStopThenTermThenKillWithTheSidecarLast() throws Exception {
        create(
                "web",
                """
                terminationGracePeriodSeconds: 600
                initContainers:
                - {name: init, BUSYBOX, command: [sh, -c, 'echo init >>/out/order']}
                - {name: sidecar, BUSYBOX, restartPolicy: Always, startupProbe: {exec: {command: [test, -e, /out/up]}, timeoutSeconds: 60, periodSeconds: 1, failureThreshold: 600},
                   command: [sh, -c, 'trap "echo sidecar-term >>/out/order; exit" TERM; echo sidecar >>/out/order; touch /out/up; while :; do sleep 0.1; done']}
                containers:
                - {name: main, BUSYBOX, readinessProbe: {exec: {command: [grep, -q, main, /out/order]}, timeoutSeconds: 60, periodSeconds: 1},
                   command: [sh, -c, 'trap "echo main-term >>/out/order" TERM; echo main >>/out/order; while :; do sleep 0.1; done'],
                   lifecycle: {preStop: {exec: {command: [sh, -c, 'echo pre-stop >>/out/order; until [ -e /out/go ]; do sleep 0.1; done']}}}}
                """);
        namespace.kubectl("create", "service", "clusterip", "web", "--tcp=80");
        String uid = namespace.awaitReady("web").getMetadata().getUid();
        assertTrue(
                Files.isDirectory(
                        nodes.file(NODE, "/var/log/pods/" + namespace.name() + "_web_" + uid)));

        namespace.client().pods().withName("web").delete();
        await().until(() -> lines("order"), List.of("init", "sidecar", "main", "pre-stop")::equals);
        await().until(this::endpoints, List.of(new EndpointConditions(false, true, true))::equals);

        Files.createFile(nodes.file(NODE, "/tmp/" + namespace.name() + "/go"));
        var ignoredTerm = List.of("init", "sidecar", "main", "pre-stop", "main-term");
        await().during(Duration.ofSeconds(1)).until(() -> lines("order"), ignoredTerm::equals);

        namespace.client().pods().withName("web").withGracePeriod(1).delete();
        await().until(() -> namespace.client().pods().withName("web").get() == null);
        assertEquals(
                List.of("init", "sidecar", "main", "pre-stop", "main-term", "sidecar-term"),
                lines("order"));
        await().until(() -> nodes.containers(NODE, namespace.name()), List::isEmpty);
        await().until(() -> leftovers(uid), String::isEmpty);
    }

    private List<EndpointConditions> endpoints() {
        return namespace.client().discovery().v1().endpointSlices().list().getItems().stream()
                .flatMap(slice -> Stream.ofNullable(slice.getEndpoints()).flatMap(List::stream))
                .map(endpoint -> endpoint.getConditions())
                .toList();
    }

    /** The directories, cgroups and mounts that still name a pod. */
    private String leftovers(String uid) throws IOException, InterruptedException {
        String script =
                "find /var/lib /var/log/pods /sys/fs/cgroup -maxdepth 5 -name \"*$0*\"; grep \"$0\" /proc/mounts; true";
        return nodes.on(NODE).output("sh", "-c", script, uid);
    }

    @ConcurrentTest
    void crashLoopBacksOffAndKeepsTheLastMessageAndLog() throws Exception {
        create(
                "crash",
                """
                containers:
                - {name: main, BUSYBOX, command: [sh, -c, 'echo last words; printf reason >/dev/termination-log; exit 3']}
                """);
        assertTrue(
                awaitWaiting("crash", "CrashLoopBackOff")
                        .contains("restarting failed container=main pod=crash_"));
        var exit =
                awaitContainer("crash", status -> status.getLastState().getTerminated() != null)
                        .getLastState()
                        .getTerminated();
        assertEquals(
                "Error 3 reason",
                exit.getReason() + " " + exit.getExitCode() + " " + exit.getMessage());
        // While the status lags behind a restart, it names a container whose log is gone.
        await().untilAsserted(() ->
                assertEquals("last words", namespace.kubectl("logs", "crash", "--previous")));
    }

    @ConcurrentTest
    void probesDecideReadinessAndRestarts() throws Exception {
        create(
                "probed",
                """
                containers:
                - {name: main, BUSYBOX, command: [httpd, -f, -h, /tmp, -p, '8080'], ports: [{name: web, containerPort: 8080}],
                   lifecycle: {postStart: {exec: {command: [touch, /tmp/alive, /tmp/ready]}}},
                   startupProbe: {tcpSocket: {port: web}, periodSeconds: 1, failureThreshold: 600},
                   readinessProbe: {httpGet: {port: web, path: /ready}, periodSeconds: 1, timeoutSeconds: 60, failureThreshold: 1},
                   livenessProbe: {exec: {command: [test, -e, /tmp/alive]}, periodSeconds: 1, timeoutSeconds: 60, failureThreshold: 1}}
                """);
        namespace.awaitReady("probed");

        namespace.exec("probed", "rm", "/tmp/alive");
        assertEquals(
                1,
                awaitContainer(
                                "probed",
                                status -> status.getReady() && status.getRestartCount() > 0)
                        .getRestartCount());
        awaitEvent("probed", "Killing: Container main failed liveness probe, will be restarted");

        // This comes last, because its Event each second soon uses up the pod's limit of Events.
        namespace.exec("probed", "rm", "/tmp/ready");
        assertEquals(1, awaitContainer("probed", status -> !status.getReady()).getRestartCount());
        awaitEvent(
                "probed",
                "Unhealthy: Readiness probe failed: HTTP probe failed with statuscode: 404");
    }

    @ConcurrentTest
    void deadlineAndFailedPostStartHookEndAPod() {
        create(
                "late",
                "{activeDeadlineSeconds: 2, containers: [{name: main, BUSYBOX, command: [sleep, '1000']}]}");
        create(
                "hooked",
                """
                restartPolicy: Never
                containers: [{name: main, BUSYBOX, command: [sleep, '1000'], lifecycle: {postStart: {exec: {command: ['false']}}}}]
                """);
        assertEquals("DeadlineExceeded", awaitPhase("late", "Failed").getStatus().getReason());
        assertEquals("Error 137", awaitExit("hooked"));
        awaitEvent("hooked", "FailedPostStartHook: PostStartHook failed");
    }

    @ConcurrentTest
    void limitsAndSecurityContextReachTheKernelAndAResizeNeedsNoRestart() throws Exception {
        create(
                "limited",
                """
                securityContext: {runAsUser: 1000, runAsGroup: 2000, fsGroup: 3000}
                containers:
                - {name: main, BUSYBOX, command: [sleep, '1000'], resources: {limits: {cpu: 500m, memory: 64Mi}},
                   securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}}
                """);
        String uid = namespace.awaitReady("limited").getMetadata().getUid();
        assertEquals("1000\n2000 3000", namespace.exec("limited", "sh", "-c", "id -u; id -G"));
        assertEquals(
                "NoNewPrivs:\t1",
                namespace.exec("limited", "grep", "NoNewPrivs", "/proc/1/status"));
        assertEquals(
                "touch: /tmp/x: Read-only file system",
                namespace.exec("limited", "sh", "-c", "touch /tmp/x 2>&1; true"));
        assertEquals("67108864\n67108864", memoryLimits(uid));

        namespace.kubectl(
                "patch",
                "pod",
                "limited",
                "--subresource=resize",
                "-p",
                """
                {"spec":{"containers":[{"name":"main","resources":{"requests":{"memory":"96Mi"},"limits":{"memory":"96Mi"}}}]}}\
                """);
        var status =
                awaitContainer(
                        "limited",
                        it ->
                                new Quantity("96Mi")
                                        .equals(it.getResources().getLimits().get("memory")));
        assertEquals(0, status.getRestartCount());
        await().until(() -> memoryLimits(uid), "100663296\n100663296"::equals);
    }

    /** Those of a Guaranteed pod's cgroup and of its container's, on cgroup v1 or v2. */
    private String memoryLimits(String uid) throws IOException, InterruptedException {
        String id =
                namespace
                        .pod("limited")
                        .getStatus()
                        .getContainerStatuses()
                        .getFirst()
                        .getContainerID();
        String script =
                """
                cd /sys/fs/cgroup
                if [ -e cgroup.controllers ]; then file=memory.max; else cd memory; file=memory.limit_in_bytes; fi
                cat "kubepods/pod$0/$file" "kubepods/pod$0/$1/$file"
                """;
        return nodes.on(NODE).output("sh", "-c", script, uid, id.replace("containerd://", ""));
    }

    @ConcurrentTest
    void hostPortAndHostNetworkAreReachedAtTheNodesAddress() throws Exception {
        String server =
                "name: main, BUSYBOX, command: [sh, -c, 'hostname >/tmp/index.html; exec httpd -f -h /tmp -p %d']";
        create(
                "mapped",
                "containers: [{"
                        + server.formatted(80)
                        + ", ports: [{containerPort: 80, hostPort: 18080}]}]");
        create("host", "{hostNetwork: true, containers: [{" + server.formatted(18081) + "}]}");
        String address = nodes.address(NODE);
        assertEquals(address, namespace.awaitReady("host").getStatus().getPodIP());
        namespace.awaitReady("mapped");

        String fetch =
                "for port in 18080 18081; do until timeout 10 wget -qO- $NODE:$port >>/out/names; do sleep 0.2; done; done";
        namespace.run("client", "node-3", "NODE=" + address + "; " + fetch);
        await().until(() -> namespace.lines("node-3", "names"), List.of("mapped", NODE)::equals);

        // As a firewall does when it reloads.
        nodes.on(NODE).output("iptables", "--table", "nat", "--flush");
        namespace.run("after-flush", "node-3", "NODE=" + address + "; " + fetch);
        await().until(
                        () -> namespace.lines("node-3", "names"),
                        List.of("mapped", NODE, "mapped", NODE)::equals);
    }

    @ConcurrentTest
    void subPathCannotLeaveItsVolumeByASymlink() {
        create(
                "escape",
                """
                volumes: [{name: data, emptyDir: {}}]
                initContainers:
                - {name: plant, image: localhost/trireme/busybox:1, command: [ln, -s, /, /data/link], volumeMounts: [{name: data, mountPath: /data}]}
                containers:
                - {name: main, image: localhost/trireme/busybox:1, volumeMounts: [{name: data, mountPath: /host, subPath: link/etc}]}
                """);
        assertTrue(awaitWaiting("escape", "CreateContainerConfigError").contains("subPath"));
    }
}

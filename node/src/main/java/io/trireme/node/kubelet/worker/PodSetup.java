package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.trireme.client.ApiClientException;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.config.PodDns;
import io.trireme.node.kubelet.config.SandboxConfigs;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.pod.UnsupportedFields;
import io.trireme.node.kubelet.runtime.RuntimeHealth;
import io.trireme.node.kubelet.volume.UsedVolumes;
import io.trireme.node.kubelet.volume.VolumeException;
import io.trireme.node.task.RetryGate;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The things that one pod needs before its containers: volumes, devices, a cgroup and a sandbox.
 */
final class PodSetup {
    private static final Duration RETRY_MAX = Duration.ofSeconds(15);

    private final WorkerParts parts;
    private final Wakeup worker;
    private final RetryGate volumeGate;
    private final RetryGate sandboxGate;

    /** The names of the volumes of the last complete setup; empty before the first. */
    private Optional<List<String>> readyVolumes = Optional.empty();

    /** That of the latest sandbox, so that a container's restart needs no API server. */
    private Optional<String> sandboxHandler = Optional.empty();

    PodSetup(WorkerParts parts, Wakeup worker) {
        this.parts = parts;
        this.worker = worker;
        this.volumeGate = new RetryGate(RETRY_MAX, worker);
        this.sandboxGate = new RetryGate(RETRY_MAX, worker);
    }

    void retryNow() {
        volumeGate.reset();
        sandboxGate.reset();
    }

    void runSandbox(PodSituation situation, int attempt) throws InterruptedException {
        Pod pod = situation.pod();
        if (!sandboxGate.isOpen()) {
            return;
        }
        Optional<Problem> obstacle = findObstacle(situation);
        if (obstacle.isPresent()) {
            fail(pod, obstacle.get());
            return;
        }
        // A new sandbox can follow a reboot, which leaves no tmpfs.
        readyVolumes = Optional.empty();
        refreshVolumes(pod);
        if (readyVolumes.isEmpty()) {
            return;
        }
        obstacle = parts.devices().prepare(pod, parts.monitor().health().info().orElseThrow());
        if (obstacle.isPresent()) {
            fail(pod, obstacle.get());
            return;
        }
        if (attempt > 0) {
            parts.events()
                    .normal(
                            pod,
                            "SandboxChanged",
                            "Pod sandbox changed, it will be killed and re-created.");
        }
        try {
            parts.cgroups().apply(pod, ResourceLimits.ofPod(pod));
            limitHugePages(pod);
            parts.users().allocate(pod);
            parts.files().createDirectories(pod);
            PodDns dns = dns(pod);
            dns.warnings()
                    .forEach(warning ->
                            parts.events().warning(pod, warning.reason(), warning.message()));
            Cri.PodSandboxConfig config = sandboxConfig(pod, attempt, dns);
            String handler = runtimeHandler(pod);
            parts.network()
                    .createSandbox(pod, () -> parts.puller().builtIn().runSandbox(config, handler));
            sandboxHandler = Optional.of(handler);
            reportIgnoredFields(pod);
            sandboxGate.reset();
            worker.signal();
        } catch (CriException | ContainerConfigException | ApiClientException e) {
            if (e instanceof CriException) {
                parts.monitor().sandboxFailed();
            }
            fail(
                    pod,
                    new Problem(
                            "FailedCreatePodSandBox",
                            "Failed to create pod sandbox: " + e.getMessage()));
        } catch (IOException e) {
            parts.monitor().sandboxFailed();
            fail(pod, new Problem("FailedCreatePodSandBox", "Failed to create pod sandbox: " + e));
        }
    }

    /** Whether the container can mount its volumes. */
    boolean ensureVolumes(Pod pod, PodContainer container) throws InterruptedException {
        // A container that crashes at once is never seen running, so nothing else refreshes them.
        refreshVolumes(pod);
        return readyVolumes
                .filter(ready -> ready.containsAll(UsedVolumes.namesOf(container.spec())))
                .isPresent();
    }

    void refreshVolumes(Pod pod) throws InterruptedException {
        if (!volumeGate.isOpen()) {
            return;
        }
        try {
            Pod used = UsedVolumes.retainIn(pod);
            parts.references().track(used);
            parts.volumes().setUp(used).ifPresent(worker::signalAfter);
            readyVolumes =
                    Optional.of(used.getSpec().getVolumes().stream().map(Volume::getName).toList());
            volumeGate.reset();
        } catch (VolumeException.Pending _) {
            volumeGate.failed();
        } catch (VolumeException e) {
            parts.events().warning(pod, "FailedMount", e.getMessage());
            volumeGate.failed();
        }
    }

    Cri.PodSandboxConfig sandboxConfig(Pod pod, int attempt) throws IOException {
        return sandboxConfig(pod, attempt, dns(pod));
    }

    private Cri.PodSandboxConfig sandboxConfig(Pod pod, int attempt, PodDns dns) {
        var placement =
                new SandboxConfigs.Placement(
                        parts.files().logDirectory(pod),
                        parts.cgroups().parentOf(pod),
                        dns.config());
        return parts.users()
                .configure(pod, SandboxConfigs.of(pod, attempt, parts.config(), placement));
    }

    private PodDns dns(Pod pod) throws IOException {
        Optional<Path> file = parts.config().resolvConf();
        return PodDns.of(
                pod,
                parts.config(),
                file.isPresent() ? PodFiles.readIfExists(file.get()) : "",
                PodFiles.readIfExists(PodDns.RESOLVED_CONF));
    }

    private Optional<Problem> findObstacle(PodSituation situation) {
        RuntimeHealth health = parts.monitor().health();
        List<String> unsupported =
                UnsupportedFields.blocking(situation.pod(), health.info().orElseThrow().features());
        if (!unsupported.isEmpty()) {
            return Optional.of(
                    new Problem(
                            "UnsupportedField",
                            "The pod cannot start: this kubelet does not support "
                                    + String.join(", ", unsupported)));
        }
        return health.networkProblem()
                .filter(_ -> !situation.hostNetwork())
                .map(why -> new Problem("NetworkNotReady", "network is not ready: " + why));
    }

    private void limitHugePages(Pod pod) throws IOException {
        var limits = parts.hugePages().limitsOf(pod);
        if (!parts.cgroups().limitHugePages(pod, limits)
                && limits.stream().anyMatch(limit -> limit.getLimit() > 0)) {
            parts.events()
                    .warning(
                            pod,
                            "UnsupportedField",
                            "Limits of hugepages-* are not enforced: this node has no hugetlb cgroup controller");
        }
    }

    private void reportIgnoredFields(Pod pod) {
        List<String> ignored = UnsupportedFields.ignored(pod);
        if (!ignored.isEmpty()) {
            parts.events()
                    .warning(
                            pod,
                            "UnsupportedField",
                            "This kubelet does not enforce " + String.join(", ", ignored));
        }
    }

    /** False also if the pod's RuntimeClass was deleted before the agent started. */
    boolean supportsRecursiveReadOnly(Pod pod) throws InterruptedException {
        if (sandboxHandler.isEmpty()) {
            String name = pod.getSpec().getRuntimeClassName();
            sandboxHandler =
                    name == null
                            ? Optional.of("")
                            : parts.context()
                                    .client()
                                    .resource(RuntimeClass.class)
                                    .find("", name)
                                    .map(RuntimeClass::getHandler);
        }
        return sandboxHandler
                .filter(parts.monitor().health().info().orElseThrow()::supportsRecursiveReadOnly)
                .isPresent();
    }

    private String runtimeHandler(Pod pod) throws InterruptedException {
        String name = pod.getSpec().getRuntimeClassName();
        String handler =
                name == null
                        ? ""
                        : parts.context()
                                .client()
                                .resource(RuntimeClass.class)
                                .require("", name)
                                .getHandler();
        if (UserNamespaces.isNeededBy(pod)
                && !parts.monitor().health().info().orElseThrow().supportsUserNamespaces(handler)) {
            throw new ContainerConfigException(
                    "runtime handler \"" + handler + "\" does not support user namespaces");
        }
        return handler;
    }

    private void fail(Pod pod, Problem problem) {
        parts.events().warning(pod, problem.reason(), problem.message());
        sandboxGate.failed();
    }
}

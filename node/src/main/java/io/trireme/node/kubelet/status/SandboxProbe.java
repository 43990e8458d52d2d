package io.trireme.node.kubelet.status;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.image.BuiltInImages;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.HealthTracker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The test of whether this node can start sandboxes. After a pod's sandbox has failed, it starts
 * and removes a cgroup and a sandbox that have none of a pod's settings. That tells a bad pod from
 * a bad node, and shows the recovery of a node that gets no pods. For one thread.
 */
final class SandboxProbe {
    private static final Logger log = LoggerFactory.getLogger(SandboxProbe.class);
    private static final String NAME = "trireme-sandbox-probe";

    /** Without a pod's labels, no pod worker adopts the sandbox. */
    private static final Map<String, String> LABELS = Map.of(RuntimeLabels.SANDBOX_PROBE, "true");

    private static final Duration FAILURE_TOLERANCE = Duration.ofSeconds(30);

    /** Limits the probes that a bad pod causes. */
    private static final Duration PAUSE_AFTER_SUCCESS = Duration.ofMinutes(1);

    /** A runtime that cannot run its CNI plugins cannot remove a failed sandbox either. */
    private static final int LEFTOVERS_MAX = 3;

    private final ContainerRuntime runtime;
    private final CgroupProbe cgroups;
    private final BuiltInImages images;
    private final HealthTracker health = new HealthTracker(FAILURE_TOLERANCE);
    private Deadline pause = Deadline.now();
    private long handledFailures;

    /** At first, an agent that was killed may have left a sandbox. */
    private boolean mayHaveLeftovers = true;

    SandboxProbe(ContainerRuntime runtime, CgroupProbe cgroups) {
        this.cgroups = cgroups;
        this.runtime = runtime;
        this.images = new BuiltInImages(runtime);
    }

    HealthTracker health() {
        return health;
    }

    /**
     * @param podFailures how often a pod's cgroup or sandbox has failed
     * @param reported whether the Node says that sandboxes fail
     */
    void sync(long podFailures, boolean reported, Supplier<Cri.PodSandboxConfig> config)
            throws InterruptedException {
        if (pause.passed()
                && (podFailures != handledFailures
                        || reported
                        || health.health().lastAttemptFailed())) {
            handledFailures = podFailures;
            probe(config.get());
        }
        if (mayHaveLeftovers) {
            mayHaveLeftovers = !removeLeftovers().isEmpty();
        }
    }

    /**
     * @param podNetwork false with the CNI plugins of others, which reject a sandbox that has no
     *     Pod in the API
     */
    static Cri.PodSandboxConfig config(
            boolean systemdCgroups, boolean podNetwork, String uid, Path logs) {
        var namespaces =
                Cri.NamespaceOption.newBuilder()
                        .setNetwork(podNetwork ? Cri.NamespaceMode.POD : Cri.NamespaceMode.NODE);
        var security = Cri.LinuxSandboxSecurityContext.newBuilder().setNamespaceOptions(namespaces);
        return Cri.PodSandboxConfig.newBuilder()
                .setMetadata(
                        Cri.PodSandboxMetadata.newBuilder()
                                .setName(NAME)
                                .setNamespace("kube-system")
                                .setUid(uid))
                .putAllLabels(LABELS)
                .setLogDirectory(logs.toString())
                .setHostname(podNetwork ? NAME : "")
                // Without a server the runtime would need the node's resolv.conf.
                .setDnsConfig(Cri.DNSConfig.newBuilder().addServers("127.0.0.1"))
                .setLinux(
                        Cri.LinuxPodSandboxConfig.newBuilder()
                                .setCgroupParent(systemdCgroups ? "/kubepods.slice" : "/kubepods")
                                .setSecurityContext(security))
                .build();
    }

    private void probe(Cri.PodSandboxConfig config) throws InterruptedException {
        mayHaveLeftovers = true;
        try {
            List<CriException> stuck = removeLeftovers();
            if (stuck.size() >= LEFTOVERS_MAX) {
                throw stuck.getFirst();
            }
            cgroups.run();
            images.runSandbox(config, "");
            health.succeeded();
            pause = Deadline.in(PAUSE_AFTER_SUCCESS);
        } catch (CriException e) {
            // With the sandbox's id, every probe would change the Node.
            fail(
                    "cannot start a pod sandbox: "
                            + e.description().replaceAll(" ?\"?\\p{XDigit}{64}\"?", ""));
        } catch (IOException e) {
            fail("cannot create a pod's cgroup: " + e);
        }
    }

    private void fail(String cause) {
        if (!health.health().lastAttemptFailed()) {
            log.atWarn().addKeyValue("cause", cause).log("sandbox probe failed");
        }
        health.failed(cause);
    }

    /** Returns an error for each sandbox that is left. */
    private List<CriException> removeLeftovers() throws InterruptedException {
        var errors = new ArrayList<CriException>();
        for (var sandbox : runtime.sandboxes(LABELS)) {
            // A pod's sandbox has the pod's labels, which can include the probe's.
            if (sandbox.containsLabels(RuntimeLabels.POD_UID)) {
                continue;
            }
            try {
                runtime.stopSandbox(sandbox.getId());
                runtime.removeSandbox(sandbox.getId());
            } catch (CriException e) {
                errors.add(e);
            }
        }
        return errors;
    }
}

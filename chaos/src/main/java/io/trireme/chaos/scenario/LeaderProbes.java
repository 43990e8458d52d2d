package io.trireme.chaos.scenario;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;

import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The probes of the controllers and the scheduler. They need no node and start no container: one
 * changes a ReplicaSet of no pods, and the other creates a pod that fits no node. Each waits for
 * the status that only the leader writes.
 */
final class LeaderProbes {
    private static final Duration POLL = Duration.ofMillis(30);

    private final Supplier<ApiClient> api;
    private final String namespace;
    private final String name;

    /** Used by the controllers' probe only. */
    private int changes;

    /** Used by the scheduler's probe only. */
    private int pods;

    LeaderProbes(Supplier<ApiClient> api, String namespace, String name) {
        this.api = api;
        this.namespace = namespace;
        this.name = name;
    }

    void probeControllers() throws InterruptedException {
        if (changes == 0 && api.get().resource(ReplicaSet.class).find(namespace, name).isEmpty()) {
            api.get().resource(ReplicaSet.class).create(replicaSet());
        }
        var key = new ObjectKey(namespace, name);
        var change = Map.of("spec", Map.of("minReadySeconds", ++changes));
        ReplicaSet set = api.get().resource(ReplicaSet.class).patch(key, PatchType.MERGE, change);
        long generation = set.getMetadata().getGeneration();
        while (observedGeneration(set) < generation) {
            Thread.sleep(POLL);
            set = api.get().resource(ReplicaSet.class).require(key);
        }
    }

    private static long observedGeneration(ReplicaSet set) {
        Long observed = set.getStatus() == null ? null : set.getStatus().getObservedGeneration();
        return observed == null ? 0 : observed;
    }

    void probeScheduler() throws InterruptedException {
        String podName = name + "-" + ++pods;
        Pod pod =
                new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName(podName)
                        .endMetadata()
                        .withSpec(unschedulable())
                        .build();
        pod = api.get().resource(Pod.class).create(pod);
        while (pod.getStatus().getConditions().stream()
                .noneMatch(condition -> condition.getType().equals("PodScheduled"))) {
            Thread.sleep(POLL);
            pod = api.get().resource(Pod.class).require(namespace, podName);
        }
        api.get().resource(Pod.class).delete(namespace, podName, DeleteOptions.DEFAULT);
    }

    private ReplicaSet replicaSet() {
        var labels = Map.of("trireme.io/chaos-probe", name);
        return new ReplicaSetBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withReplicas(0)
                .withNewSelector()
                .withMatchLabels(labels)
                .endSelector()
                .withNewTemplate()
                .withMetadata(new ObjectMetaBuilder().withLabels(labels).build())
                .withSpec(unschedulable())
                .endTemplate()
                .endSpec()
                .build();
    }

    /** It meets the restricted Pod Security Standard. */
    private PodSpec unschedulable() {
        return new PodSpecBuilder()
                .withNodeSelector(Map.of("trireme.io/chaos-no-node", namespace))
                .withAutomountServiceAccountToken(false)
                .addNewContainer()
                .withName("probe")
                .withImage("trireme.invalid/never-pulled:1")
                .withNewSecurityContext()
                .withRunAsNonRoot(true)
                .withAllowPrivilegeEscalation(false)
                .withNewCapabilities()
                .withDrop("ALL")
                .endCapabilities()
                .withNewSeccompProfile()
                .withType("RuntimeDefault")
                .endSeccompProfile()
                .endSecurityContext()
                .endContainer()
                .build();
    }
}

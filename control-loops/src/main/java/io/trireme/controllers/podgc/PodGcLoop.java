package io.trireme.controllers.podgc;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.controllers.workload.PodDisruption;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Looks at all pods from time to time and removes those that nobody else will. */
public final class PodGcLoop {
    public static final String NAME = "pod-garbage-collector-controller";

    private static final Logger log = LoggerFactory.getLogger(PodGcLoop.class);

    private final ClusterCaches caches;
    private final FencedVolumes volumes;
    private final PodGcConfig config;
    private final LeaderTerm term;
    private final ResourceClient<Pod> pods;
    private final ResourceClient<Node> nodes;

    /** Owned by the one worker. A new term starts empty: quarantine is then only longer. */
    private SortedMap<String, Instant> missingSince = new TreeMap<>();

    private PodGcLoop(
            ClusterCaches caches, FencedVolumes volumes, PodGcConfig config, LeaderTerm term) {
        this.caches = caches;
        this.volumes = volumes;
        this.config = config;
        this.term = term;
        this.pods = term.client().resource(Pod.class);
        this.nodes = term.client().resource(Node.class);
    }

    /** The controller; it has one worker. */
    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            PodGcConfig config,
            MetricRegistry metrics) {
        var volumes = FencedVolumes.from(informers);
        return QueueLoop.overEverything(
                NAME, metrics, term -> new PodGcLoop(caches, volumes, config, term)::reconcile);
    }

    private Optional<Duration> reconcile(String key) throws InterruptedException {
        Map<String, Node> present = new TreeMap<>();
        caches.nodes().list().forEach(node -> present.put(node.getMetadata().getName(), node));
        var plan =
                PodGcPlan.of(
                        config,
                        caches.pods().list(),
                        present,
                        missingSince,
                        term.steady().instant());
        missingSince = plan.missingSince();
        for (Map.Entry<Pod, PodGcPlan.Reason> entry : plan.remove().entrySet()) {
            try {
                remove(entry.getKey(), entry.getValue());
            } catch (ApiClientException e) {
                // One pod that cannot go must not keep the others; it comes again next time.
                log.atWarn()
                        .addKeyValue("pod", entry.getKey().getMetadata().getName())
                        .addKeyValue("reason", e.getMessage())
                        .log("pod could not be collected");
            }
        }
        return Optional.of(config.period());
    }

    private void remove(Pod pod, PodGcPlan.Reason reason) throws InterruptedException {
        if (reason == PodGcPlan.Reason.ORPHANED
                && (lacksProof(pod) || nodes.find("", PodStates.node(pod)).isPresent())) {
            return;
        }
        try {
            if (reason != PodGcPlan.Reason.FINISHED && !PodStates.finished(pod)) {
                PodDisruption.fail(pods, pod, disruption(reason), term.clock().instant());
            }
            boolean _ = pods.delete(pod, DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
    }

    /**
     * The machine of a deleted Node may still write. Only a revocation in its Lease moves such a
     * pod.
     */
    private boolean lacksProof(Pod pod) {
        return FencedPods.isRequested(pod)
                && !PodStates.finished(pod)
                && volumes.needsProofFromNode(pod);
    }

    private static Optional<PodDisruption> disruption(PodGcPlan.Reason reason) {
        return switch (reason) {
            case ORPHANED ->
                    Optional.of(
                            new PodDisruption("DeletionByPodGC", "PodGC: node no longer exists"));
            case OUT_OF_SERVICE, NEVER_SCHEDULED, FINISHED -> Optional.empty();
        };
    }
}

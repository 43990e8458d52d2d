package io.trireme.controllers.horizontalpodautoscaler;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.trireme.api.selector.LabelSelector;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.OwnWrites;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.RetryPolicy;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.discovery.ServedResource;
import io.trireme.controllers.horizontalpodautoscaler.AutoscalerPlan.Rescale;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.scale.Scales;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Looks at each HorizontalPodAutoscaler once in a period. */
public final class HorizontalPodAutoscalerLoop {
    public static final String NAME = "horizontal-pod-autoscaler-controller";

    private static final String COMPONENT = "horizontal-pod-autoscaler";
    private static final int ATTEMPTS_MAX = 5;

    /** What lives as long as the controller. */
    private record Parts(
            Informer<HorizontalPodAutoscaler> autoscalers,
            Informer<Pod> pods,
            MetadataCaches metadata,
            AutoscalerConfig config) {}

    private record Target(ServedResource resource, Scale scale) {}

    private record TargetPods(List<Pod> pods, Optional<SelectorProblem> problem) {}

    private final Parts parts;
    private final LeaderTerm term;
    private final Timelines<ObjectKey> timelines;
    private final OwnWrites<HorizontalPodAutoscaler> writes;
    private final Scales scales;
    private final MetricsApi metrics;
    private final ResourceClient<HorizontalPodAutoscaler> autoscalers;

    /**
     * By autoscaler. Of this term only: what a leader proposed before others led says nothing of
     * the load since.
     */
    private final Map<ObjectKey, ScalingHistory> histories = new ConcurrentHashMap<>();

    /** Of the targets' pods, by autoscaler. */
    private final Map<ObjectKey, LabelSelector> selectors = new ConcurrentHashMap<>();

    private HorizontalPodAutoscalerLoop(Parts parts, LeaderTerm term) {
        this.parts = parts;
        this.writes = new OwnWrites<>(parts.autoscalers());
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.scales = new Scales(parts.metadata(), term.client());
        this.metrics = new MetricsApi(term.client(), scales);
        this.autoscalers = term.client().resource(HorizontalPodAutoscaler.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            Informer<Pod> pods,
            RequiredInformers informers,
            MetadataCaches metadata,
            AutoscalerConfig config,
            int workers,
            MetricRegistry registry) {
        WorkQueue<ObjectKey> queue =
                QueueLoop.queue(NAME, RetryPolicy.every(config.syncPeriod()), registry);
        var parts =
                new Parts(
                        informers.informer(HorizontalPodAutoscaler.class), pods, metadata, config);
        parts.autoscalers()
                .addHandler(
                        Handlers.of(
                                one -> queue.addAfter(ObjectKey.of(one), config.syncPeriod()),
                                (_, one) -> queue.addAfter(ObjectKey.of(one), config.syncPeriod()),
                                one -> queue.add(ObjectKey.of(one))));
        return QueueLoop.of(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> new HorizontalPodAutoscalerLoop(parts, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (!writes.settled(key)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        Optional<HorizontalPodAutoscaler> cached = parts.autoscalers().find(key);
        if (cached.isEmpty()) {
            histories.remove(key);
            selectors.remove(key);
            return Optional.empty();
        }
        if (parts.metadata().catalog().isEmpty()) {
            return Optional.of(MetadataCaches.CATALOG_WAIT);
        }
        HorizontalPodAutoscaler autoscaler = cached.get();
        ReconcileTime time = timelines.begin(key);
        var status = new StatusDraft(autoscaler, time.wall());
        Optional<Target> target = findTarget(key, autoscaler, status);
        if (target.isPresent()) {
            var seen =
                    new Observation(
                            autoscaler, target.get().scale(), List.of(), parts.config(), time);
            AutoscalerPlan plan = plan(key, seen, status);
            histories.put(key, plan.history());
            plan.notices().forEach(notice -> notice.tell(term.events(), autoscaler));
            if (plan.rescale().isPresent()) {
                rescale(key, seen, target.get(), plan.rescale().get(), status);
            }
        }
        write(autoscaler, status);
        return Optional.of(parts.config().syncPeriod());
    }

    private AutoscalerPlan plan(ObjectKey key, Observation seen, StatusDraft status)
            throws InterruptedException {
        ScalingHistory history =
                histories.getOrDefault(key, ScalingHistory.beginning(seen.current(), seen.now()));
        if (!seen.needsMetrics()) {
            return AutoscalerPlan.withoutMetrics(seen, history, status);
        }
        String selector = selector(seen.scale());
        TargetPods target = podsOf(key, selector);
        if (target.problem().isPresent()) {
            return AutoscalerPlan.of(target.problem().get(), seen, history, status);
        }
        List<Reading> readings = new ArrayList<>();
        for (MetricSpec metric : seen.autoscaler().getSpec().getMetrics()) {
            readings.add(metrics.read(key.namespace(), selector, metric));
        }
        return AutoscalerPlan.of(seen.withPods(target.pods()), readings, history, status);
    }

    private Optional<Target> findTarget(
            ObjectKey key, HorizontalPodAutoscaler autoscaler, StatusDraft status)
            throws InterruptedException {
        CrossVersionObjectReference reference = autoscaler.getSpec().getScaleTargetRef();
        String version = reference.getApiVersion() == null ? "" : reference.getApiVersion();
        Optional<ServedResource> resource = scales.resource(version, reference.getKind());
        String problem;
        if (resource.isEmpty()) {
            problem =
                    "no matches for kind %s in group %s"
                            .formatted(
                                    GoText.quoted(reference.getKind()),
                                    GoText.quoted(
                                            version.substring(
                                                    0, Math.max(0, version.indexOf('/')))));
        } else {
            try {
                Scale scale =
                        scales.require(
                                resource.get(),
                                new ObjectKey(key.namespace(), reference.getName()));
                status.able(
                        true,
                        "SucceededGetScale",
                        "the HPA controller was able to get the target's current scale");
                return Optional.of(new Target(resource.get(), scale));
            } catch (ApiClientException e) {
                problem = e.getMessage();
            }
        }
        term.events().warning(autoscaler, "FailedGetScale", problem);
        status.able(
                false,
                "FailedGetScale",
                "the HPA controller was unable to get the target's current scale: " + problem);
        return Optional.empty();
    }

    private static String selector(Scale scale) {
        String selector = scale.getStatus() == null ? null : scale.getStatus().getSelector();
        return selector == null ? "" : selector;
    }

    /** The pods of a target; remembers its selector, by which others tell that they are rivals. */
    private TargetPods podsOf(ObjectKey key, String text) {
        if (text.isEmpty()) {
            return new TargetPods(List.of(), Optional.of(SelectorProblem.MISSING));
        }
        LabelSelector selector;
        try {
            selector = LabelSelector.parse(text);
        } catch (ApiStatusException e) {
            return new TargetPods(
                    List.of(), Optional.of(SelectorProblem.unreadable(e.getMessage())));
        }
        selectors.put(key, selector);
        List<Pod> selected =
                parts.pods().listNamespace(key.namespace()).stream()
                        .filter(pod -> SelectorProblem.selects(selector, pod))
                        .toList();
        var neighbours = new TreeMap<>(selectors);
        neighbours.keySet().removeIf(other -> !other.namespace().equals(key.namespace()));
        return new TargetPods(selected, SelectorProblem.ambiguity(text, selected, neighbours));
    }

    private void rescale(
            ObjectKey key, Observation seen, Target target, Rescale rescale, StatusDraft status)
            throws InterruptedException {
        int replicas = rescale.replicas();
        String what = "New size: %d; reason: %s".formatted(replicas, rescale.reason());
        try {
            setReplicas(key, target, replicas);
        } catch (ApiClientException e) {
            term.events()
                    .warning(
                            seen.autoscaler(),
                            "FailedRescale",
                            what + "; error: " + e.getMessage());
            status.able(
                    false,
                    "FailedUpdateScale",
                    "the HPA controller was unable to update the target scale: " + e.getMessage());
            return;
        }
        term.events().normal(seen.autoscaler(), "SuccessfulRescale", what);
        status.able(
                true,
                "SucceededRescale",
                "the HPA controller was able to update the target scale to " + replicas);
        status.desired(replicas);
        status.scaled();
        histories.computeIfPresent(
                key, (_, history) -> history.scaled(replicas - seen.current(), seen.now()));
    }

    /** Tries again when the target has changed meanwhile; its replicas are ours to say. */
    private void setReplicas(ObjectKey key, Target target, int replicas)
            throws InterruptedException {
        Scale scale = target.scale();
        for (int attempt = 1; ; attempt++) {
            try {
                Scale _ =
                        scales.update(
                                target.resource(),
                                new ScaleBuilder(scale)
                                        .editOrNewSpec()
                                        .withReplicas(replicas)
                                        .endSpec()
                                        .build());
                return;
            } catch (ApiClientException e) {
                if (!e.isConflict() || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
            String name = scale.getMetadata().getName();
            scale = scales.require(target.resource(), new ObjectKey(key.namespace(), name));
        }
    }

    private void write(HorizontalPodAutoscaler autoscaler, StatusDraft draft)
            throws InterruptedException {
        if (draft.status().equals(autoscaler.getStatus())) {
            return;
        }
        try {
            var changed =
                    new HorizontalPodAutoscalerBuilder(autoscaler)
                            .withStatus(draft.status())
                            .build();
            writes.wrote(ObjectKey.of(autoscaler), autoscalers.updateStatus(changed));
        } catch (ApiClientException e) {
            if (!e.isConflict() && !e.isNotFound()) {
                term.events().warning(autoscaler, "FailedUpdateStatus", e.getMessage());
            }
            throw e;
        }
    }
}

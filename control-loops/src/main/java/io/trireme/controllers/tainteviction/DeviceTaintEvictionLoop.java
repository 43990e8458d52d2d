package io.trireme.controllers.tainteviction;

import static io.trireme.api.kinds.Fields.text;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.device.DeviceTaints;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.ResourceSlice;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.workload.PodDisruption;
import io.trireme.controllers.workload.ReconcileTime;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Evicts the pods of a claim whose device has a NoExecute taint that it does not tolerate. */
public final class DeviceTaintEvictionLoop {
    public static final String NAME = "device-taint-eviction-controller";

    /** Unlike a pod's tolerations, those of a claim count in any order. */
    private static final Comparator<Toleration> UNLIMITED_THEN_SHORTEST =
            Comparator.comparing(
                    Toleration::getTolerationSeconds,
                    Comparator.nullsFirst(Comparator.naturalOrder()));

    private static final String BY_POOL = "pool";
    private static final PodDisruption DISRUPTION =
            new PodDisruption(
                    "DeletionByDeviceTaintManager",
                    "Device Taint manager: deleting due to NoExecute taint");

    private final Informer<Pod> pods;
    private final Informer<ResourceClaim> claims;
    private final Informer<ResourceSlice> slices;

    private DeviceTaintEvictionLoop(RequiredInformers informers) {
        pods = informers.informer(Pod.class);
        claims = informers.informer(ResourceClaim.class);
        slices = informers.informer(ResourceSlice.class);
    }

    /** The controller, watching from now on. Its keys are claims. */
    public static ControlLoop of(RequiredInformers informers, int workers, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        var loop = new DeviceTaintEvictionLoop(informers);
        loop.watch(queue);
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> {
                    var timelines = new Timelines<ObjectKey>(term);
                    return key -> loop.reconcile(key, term, timelines);
                });
    }

    private void watch(WorkQueue<ObjectKey> queue) {
        Consumer<ResourceClaim> wake = claim -> queue.add(ObjectKey.of(claim));
        slices.addIndex(BY_POOL, slice -> List.of(slice.poolId()));
        claims.addIndex(
                BY_POOL,
                claim ->
                        claim.results().stream()
                                .map(result -> ResourceSlice.poolId(result))
                                .toList());
        claims.addHandler(Handlers.each(wake));
        slices.addHandler(
                Handlers.each(slice -> claims.byIndex(BY_POOL, slice.poolId()).forEach(wake)));
        pods.addHandler(
                Handlers.each(pod -> {
                    PodResourceClaims.all(pod).forEach(queue::add);
                    PodResourceClaims.findExtended(pod).ifPresent(queue::add);
                }));
    }

    private Optional<Duration> reconcile(
            ObjectKey key, LeaderTerm term, Timelines<ObjectKey> timelines)
            throws InterruptedException {
        ReconcileTime time = timelines.begin(key);
        Optional<ResourceClaim> claim = claims.find(key);
        Optional<Instant> due = claim.flatMap(one -> findEvictionTime(one, time));
        if (due.isEmpty()) {
            timelines.forget(key);
            return Optional.empty();
        }
        if (due.get().isAfter(time.now())) {
            return Optional.of(Duration.between(time.now(), due.get()));
        }
        ResourceClient<Pod> stored = term.client().resource(Pod.class);
        for (ObjectKey name : claim.get().consumingPods().values()) {
            Pod pod = pods.find(name).filter(claim.get()::reservedFor).orElse(null);
            if (pod != null && PodStates.active(pod) && !PodStates.node(pod).isEmpty()) {
                PodDisruption.mark(stored, pod, DISRUPTION, time.wall());
                term.events().normal(pod, "DeviceTaintManagerEviction", "Marking for deletion");
                boolean _ = stored.delete(pod);
            }
        }
        return Optional.empty();
    }

    /** A toleration's seconds count from the taint or the allocation, whichever is later. */
    private Optional<Instant> findEvictionTime(ResourceClaim claim, ReconcileTime time) {
        String since =
                claim.allocation()
                        .path("allocationTimestamp")
                        .asString(claim.getMetadata().getCreationTimestamp());
        var times = new ArrayList<Instant>();
        for (JsonNode result : claim.results()) {
            if (EvictionPlan.of(
                            DeviceTaints.tolerations(result).stream()
                                    .sorted(UNLIMITED_THEN_SHORTEST)
                                    .toList(),
                            since,
                            taints(result),
                            Instant.EPOCH,
                            time)
                    instanceof EvictionPlan.Leave(Instant at)) {
                times.add(at);
            }
        }
        return times.stream().min(Comparator.naturalOrder());
    }

    private List<Taint> taints(JsonNode result) {
        return ResourceSlice.current(slices.byIndex(BY_POOL, ResourceSlice.poolId(result))).stream()
                .flatMap(slice -> slice.spec().path("devices").valueStream())
                .filter(device -> text(device, "name").equals(text(result, "device")))
                .flatMap(device -> DeviceTaints.of(device).stream())
                .toList();
    }
}

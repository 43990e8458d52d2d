package io.trireme.scheduler.plugins.volumezone;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.controllers.workload.PodClaims;
import io.trireme.scheduler.framework.ClusterEvent.Action;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps a pod in the zones and regions that its bound volumes are labelled with. */
public final class VolumeZone implements Plugin.PreFilter, Plugin.Filter {
    private static final String BETA = "failure-domain.beta.kubernetes.io/";
    private static final String STABLE = "topology.kubernetes.io/";
    private static final List<String> LABELS =
            List.of(BETA + "zone", BETA + "region", STABLE + "zone", STABLE + "region");
    private static final Status CONFLICT =
            Status.unresolvable("node(s) had no available volume zone");
    private static final CycleState.Key<List<Topology>> STATE =
            new CycleState.Key<>("PreFilterVolumeZone");

    /** One label of a volume, whose value lists zones as {@code a__b}. */
    private record Topology(String label, String stableLabel, List<String> values) {
        boolean allows(Map<String, String> nodeLabels) {
            String value = nodeLabels.getOrDefault(label, nodeLabels.get(stableLabel));
            return value != null && values.contains(value);
        }
    }

    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;

    public VolumeZone(Handle handle) {
        claims = handle.informers().informer(PersistentVolumeClaim.class);
        volumes = handle.informers().informer(PersistentVolume.class);
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Node.class, Action.ADD, Action.UPDATE)
                        .when((_, event) -> event.changes(Fields::labels)),
                QueueingHint.on(PersistentVolume.class, Action.ADD, Action.UPDATE)
                        .when((_, event) -> event.changes(VolumeZone::topologies)),
                QueueingHint.on(PersistentVolumeClaim.class, Action.ADD, Action.UPDATE)
                        .when((pod, event) ->
                                PodClaims.of(pod.pod()).contains(ObjectKey.of(event.object()))));
    }

    /** Claims that are absent or have no volume are left to VolumeBinding. */
    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        var topologies = new ArrayList<Topology>();
        for (ObjectKey key : PodClaims.of(pod.pod())) {
            String name = claims.find(key).map(VolumeStates::volumeOf).orElse("");
            if (!name.isEmpty()) {
                Optional<PersistentVolume> volume = volumes.find(ObjectKey.clusterScoped(name));
                if (volume.isEmpty()) {
                    return PreFilterResult.of(
                            Status.unresolvable("persistentvolume \"" + name + "\" not found"));
                }
                topologies.addAll(topologies(volume.get()));
            }
        }
        if (topologies.isEmpty()) {
            return PreFilterResult.SKIP;
        }
        state.write(STATE, topologies);
        return PreFilterResult.SUCCESS;
    }

    /** A label with an empty zone is ignored, as in Kubernetes. */
    private static List<Topology> topologies(PersistentVolume volume) {
        var topologies = new ArrayList<Topology>();
        for (String label : LABELS) {
            var values = List.of(Fields.labels(volume).getOrDefault(label, "").split("__", -1));
            if (!values.contains("")) {
                topologies.add(new Topology(label, label.replace(BETA, STABLE), values));
            }
        }
        return topologies;
    }

    /** A node without any such label passes: the cluster may have a single zone. */
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        Map<String, String> labels = node.labels();
        boolean fits =
                LABELS.stream().noneMatch(labels::containsKey)
                        || state.read(STATE).stream().allMatch(one -> one.allows(labels));
        return fits ? Status.SUCCESS : CONFLICT;
    }
}

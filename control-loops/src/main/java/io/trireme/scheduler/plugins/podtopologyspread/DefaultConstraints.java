package io.trireme.scheduler.plugins.podtopologyspread;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Selector;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The constraints of pods that have none, which spread the pods of a Service or controller. */
final class DefaultConstraints {
    static final String HOSTNAME = "kubernetes.io/hostname";
    static final String HARD = "DoNotSchedule";
    static final String SOFT = "ScheduleAnyway";
    private static final String FIELD = "defaultConstraints";

    private final boolean system;
    private final List<TopologySpreadConstraint> constraints;
    private final Informer<Service> services;
    private final Informer<ReplicationController> replicationControllers;
    private final Informer<ReplicaSet> replicaSets;
    private final Informer<StatefulSet> statefulSets;

    DefaultConstraints(PluginArguments arguments, RequiredInformers informers) {
        String type = arguments.string("defaultingType", "System");
        if (!type.equals("System") && !type.equals("List")) {
            throw arguments.invalid("defaultingType", "\"" + type + "\" is not System or List");
        }
        system = type.equals("System");
        List<TopologySpreadConstraint> listed =
                arguments
                        .find(FIELD, TopologySpreadConstraint[].class)
                        .map(Arrays::asList)
                        .orElse(List.of());
        if (system && !listed.isEmpty()) {
            throw arguments.invalid(
                    "defaultingType", "must be List when defaultConstraints are set");
        }
        check(listed, arguments);
        constraints =
                system
                        ? List.of(soft(HOSTNAME, 3), soft("topology.kubernetes.io/zone", 5))
                        : listed;
        services = informers.informer(Service.class);
        replicationControllers = informers.informer(ReplicationController.class);
        replicaSets = informers.informer(ReplicaSet.class);
        statefulSets = informers.informer(StatefulSet.class);
    }

    private static void check(List<TopologySpreadConstraint> listed, PluginArguments arguments) {
        var seen = new HashSet<List<String>>();
        for (int i = 0; i < listed.size(); i++) {
            TopologySpreadConstraint one = listed.get(i);
            String path = FIELD + "[" + i + "]";
            if (one == null || one.getMaxSkew() == null || one.getMaxSkew() < 1) {
                throw arguments.invalid(path + ".maxSkew", "must be greater than zero");
            }
            if (one.getTopologyKey() == null || one.getTopologyKey().isEmpty()) {
                throw arguments.invalid(path + ".topologyKey", "is required");
            }
            if (!HARD.equals(one.getWhenUnsatisfiable())
                    && !SOFT.equals(one.getWhenUnsatisfiable())) {
                throw arguments.invalid(
                        path + ".whenUnsatisfiable", "must be " + HARD + " or " + SOFT);
            }
            if (one.getLabelSelector() != null) {
                throw arguments.invalid(
                        path + ".labelSelector", "must not be set, as it is deduced for each pod");
            }
            if (!seen.add(List.of(one.getTopologyKey(), one.getWhenUnsatisfiable()))) {
                throw arguments.invalid(path, "repeats a topologyKey and whenUnsatisfiable");
            }
        }
    }

    private static TopologySpreadConstraint soft(String key, int maxSkew) {
        var constraint = new TopologySpreadConstraint();
        constraint.setTopologyKey(key);
        constraint.setMaxSkew(maxSkew);
        constraint.setWhenUnsatisfiable(SOFT);
        return constraint;
    }

    /** Whether these are the built-in ones, which also score nodes that have no zone. */
    boolean isSystem() {
        return system;
    }

    List<TopologySpreadConstraint> constraints() {
        return constraints;
    }

    /** The selectors of the pod's Services and controller, combined. */
    Selector selector(PodInfo pod) {
        var labels = new HashMap<String, String>();
        for (Service service : services.listNamespace(pod.namespace())) {
            Map<String, String> selector =
                    service.getSpec() == null ? Map.of() : orEmpty(service.getSpec().getSelector());
            if (pod.labels().entrySet().containsAll(selector.entrySet())) {
                labels.putAll(selector);
            }
        }
        Selector selector = Selector.of(labels);
        for (OwnerReference owner : orEmpty(pod.pod().getMetadata().getOwnerReferences())) {
            if (Boolean.TRUE.equals(owner.getController())) {
                return selectorOf(owner, new ObjectKey(pod.namespace(), owner.getName()))
                        .map(selector::and)
                        .orElse(selector);
            }
        }
        return selector;
    }

    private Optional<Selector> selectorOf(OwnerReference owner, ObjectKey key) {
        return switch (owner.getApiVersion() + " " + owner.getKind()) {
            case "v1 ReplicationController" ->
                    replicationControllers
                            .find(key)
                            .map(one -> one.getSpec().getSelector())
                            .map(Selector::of);
            case "apps/v1 ReplicaSet" ->
                    replicaSets.find(key).map(one -> one.getSpec().getSelector()).map(Selector::of);
            case "apps/v1 StatefulSet" ->
                    statefulSets
                            .find(key)
                            .map(one -> one.getSpec().getSelector())
                            .map(Selector::of);
            default -> Optional.empty();
        };
    }
}

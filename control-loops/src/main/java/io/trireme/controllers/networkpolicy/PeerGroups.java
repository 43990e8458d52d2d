package io.trireme.controllers.networkpolicy;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.networkpolicy.PeerSlicePlan.Member;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The groups to which policies refer, and their members according to the caches. */
final class PeerGroups {
    private static final String BY_GROUP = "peer-group";
    private static final String BY_ADDRESS = "pod-address";

    private final Informer<NetworkPolicy> policies;
    private final Informer<Pod> pods;
    private final Informer<Namespace> namespaces;
    private final Consumer<String> wake;

    /** The groups that a change of a pod can wake. Written by the handler of policies only. */
    private final Map<String, PeerGroup> watched = new ConcurrentHashMap<>();

    /**
     * @param wake gets the id of each group whose members may have changed
     */
    PeerGroups(ClusterCaches caches, Informer<NetworkPolicy> policies, Consumer<String> wake) {
        this.policies = policies;
        this.pods = caches.pods();
        this.namespaces = caches.namespaces();
        this.wake = wake;
    }

    void subscribe() {
        policies.addIndex(
                BY_GROUP, policy -> groupsOf(policy).map(PeerGroup::id).distinct().toList());
        pods.addIndex(BY_ADDRESS, TrafficPolicy::addressesOf);
        policies.addHandler(Handlers.bothStates(this::policyChanged));
        pods.addHandler(Handlers.of(this::podChanged, this::podUpdated, this::podChanged));
        namespaces.addHandler(Handlers.bothStates(this::namespaceChanged));
    }

    private List<NetworkPolicy> policiesOf(String group) {
        return policies.byIndex(BY_GROUP, group);
    }

    /** Empty for a group that no policy refers to. */
    List<Member> membersOf(String id) {
        // The cache is ahead of its handlers, and a group that is in use must not look empty.
        return Optional.ofNullable(watched.get(id))
                .or(() ->
                        policiesOf(id).stream()
                                .flatMap(PeerGroups::groupsOf)
                                .filter(group -> group.id().equals(id))
                                .findFirst())
                .map(this::members)
                .orElse(List.of());
    }

    private List<Member> members(PeerGroup group) {
        var members = new ArrayList<Member>();
        for (Pod pod : candidates(group)) {
            for (int port : ports(group, pod)) {
                TrafficPolicy.addressesOf(pod).stream()
                        .filter(this::isPublishable)
                        .forEach(ip -> members.add(new Member(ip, port, PodOrigin.nodeUid(pod))));
            }
        }
        return members;
    }

    private List<Pod> candidates(PeerGroup group) {
        return group instanceof PeerGroup.Selected selected && selected.namespace().isPresent()
                ? pods.listNamespace(selected.namespace().get())
                : pods.list();
    }

    /** The ports with which a pod is a member: none if it is not, and zero for a selector. */
    private List<Integer> ports(PeerGroup group, Pod pod) {
        return switch (group) {
            case PeerGroup.NamedPort port -> port.numbersIn(pod);
            case PeerGroup.Selected selected -> selects(selected, pod) ? List.of(0) : List.of();
        };
    }

    private boolean selects(PeerGroup.Selected group, Pod pod) {
        String namespace = pod.getMetadata().getNamespace();
        if (!group.namespace().orElse(namespace).equals(namespace)
                || !group.pods().matches(pod.getMetadata().getLabels())) {
            return false;
        }
        return group.namespaces().matchesEverything()
                || namespaces
                        .find(ObjectKey.clusterScoped(namespace))
                        .filter(found ->
                                group.namespaces().matches(found.getMetadata().getLabels()))
                        .isPresent();
    }

    /**
     * An address that two pods report belongs to no group, since its holder is unknown. An address
     * that a slice may not hold would keep the other members from being published.
     */
    private boolean isPublishable(String text) {
        InetAddress address;
        try {
            address = InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException _) {
            return false;
        }
        return !address.isAnyLocalAddress()
                && !address.isLoopbackAddress()
                && !address.isLinkLocalAddress()
                && !address.isMulticastAddress()
                && pods.byIndex(BY_ADDRESS, text).size() == 1;
    }

    private void policyChanged(NetworkPolicy policy) {
        for (PeerGroup group : groupsOf(policy).toList()) {
            if (policiesOf(group.id()).isEmpty()) {
                watched.remove(group.id());
            } else {
                watched.put(group.id(), group);
            }
            wake.accept(group.id());
        }
    }

    private void podUpdated(Pod before, Pod after) {
        if (!watched.isEmpty() && !membership(before).equals(membership(after))) {
            podChanged(before);
            podChanged(after);
        }
    }

    private static List<Object> membership(Pod pod) {
        return List.of(
                TrafficPolicy.addressesOf(pod),
                pod.getMetadata().getLabels(),
                pod.getMetadata().getUid());
    }

    private void podChanged(Pod pod) {
        List<String> addresses = TrafficPolicy.addressesOf(pod);
        if (watched.isEmpty() || addresses.isEmpty()) {
            return;
        }
        var affected = new ArrayList<>(List.of(pod));
        addresses.forEach(address -> affected.addAll(pods.byIndex(BY_ADDRESS, address)));
        watched.forEach((id, group) -> {
            if (affected.stream().anyMatch(one -> !ports(group, one).isEmpty())) {
                wake.accept(id);
            }
        });
    }

    private void namespaceChanged(Namespace namespace) {
        watched.forEach((id, group) -> {
            if (group instanceof PeerGroup.Selected selected
                    && !selected.namespaces().matchesEverything()
                    && selected.namespaces().matches(namespace.getMetadata().getLabels())) {
                wake.accept(id);
            }
        });
    }

    private static Stream<PeerGroup> groupsOf(NetworkPolicy policy) {
        return TrafficPolicy.of(policy).publishedGroups().stream();
    }
}

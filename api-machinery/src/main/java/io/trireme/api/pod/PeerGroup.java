package io.trireme.api.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.trireme.api.text.Sha256;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A group of pods to which a NetworkPolicy refers. A controller publishes the members' addresses as
 * EndpointSlices, because nodes may not read other nodes' pods. The id is a hash of the definition,
 * so policies share groups, and a changed selector never meets the old selector's members.
 */
public sealed interface PeerGroup {
    /** The namespace of the slices. */
    String NAMESPACE = "kube-system";

    /** The label of a slice that holds the group's id. */
    String ID_LABEL = "networking.trireme.io/peer-group";

    /** Unlike other labels, this one is never copied from a user's Service or Endpoints. */
    String MANAGED_BY_LABEL = "endpointslice.kubernetes.io/managed-by";

    String MANAGED_BY = "network-policy-controller.trireme.io";

    /** 32 hexadecimal digits. */
    String id();

    /**
     * The pods that a peer selects.
     *
     * @param namespace empty if the peer has a namespace selector
     */
    record Selected(
            String id, Optional<String> namespace, LabelMatcher namespaces, LabelMatcher pods)
            implements PeerGroup {
        static Selected of(String policyNamespace, NetworkPolicyPeer peer) {
            LabelSelector pods = requireNonNullElse(peer.getPodSelector(), new LabelSelector());
            boolean local = peer.getNamespaceSelector() == null;
            LabelSelector namespaces = local ? new LabelSelector() : peer.getNamespaceSelector();
            return new Selected(
                    hash(List.of(local ? policyNamespace : "", terms(namespaces), terms(pods))),
                    local ? Optional.of(policyNamespace) : Optional.empty(),
                    LabelMatcher.of(namespaces),
                    LabelMatcher.of(pods));
        }
    }

    /** All pods that have a port of this name and protocol. */
    record NamedPort(String name, String protocol) implements PeerGroup {
        @Override
        public String id() {
            return hash(List.of(name, protocol));
        }

        /** The numbers of this port in a pod's containers and sidecars. */
        public List<Integer> numbersIn(Pod pod) {
            Stream<Container> sidecars =
                    pod.getSpec().getInitContainers().stream()
                            .filter(container -> "Always".equals(container.getRestartPolicy()));
            return Stream.concat(pod.getSpec().getContainers().stream(), sidecars)
                    .flatMap(container -> container.getPorts().stream())
                    .filter(port -> name.equals(port.getName()))
                    .filter(port -> protocol.equals(requireNonNullElse(port.getProtocol(), "TCP")))
                    .map(port -> port.getContainerPort())
                    .distinct()
                    .toList();
        }
    }

    /** The id of the group that a slice belongs to. */
    static Optional<String> findId(ObjectMeta slice) {
        return Optional.ofNullable(slice.getLabels())
                .filter(_ -> NAMESPACE.equals(slice.getNamespace()))
                .filter(all -> MANAGED_BY.equals(all.get(MANAGED_BY_LABEL)))
                .map(all -> all.get(ID_LABEL));
    }

    /** The first 128 bits of the SHA-256 of a value's text. */
    static String hash(Object value) {
        return Sha256.hex(value.toString()).substring(0, 32);
    }

    private static List<Object> terms(LabelSelector selector) {
        var terms = new ArrayList<Object>();
        terms.add(new TreeMap<>(requireNonNullElse(selector.getMatchLabels(), Map.of())));
        for (var term : selector.getMatchExpressions()) {
            // Stored selectors may hold any text as a value, so its length is part of the hash.
            List<String> values =
                    term.getValues().stream().map(value -> value.length() + ":" + value).toList();
            terms.add(List.of(term.getKey(), term.getOperator(), values));
        }
        return terms;
    }
}

package io.trireme.apiserver.registry.admission;

import static io.trireme.api.names.PodNetworkMode.KEY_ANNOTATION;

import io.trireme.api.kinds.Fields;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** The limits on a node's own annotations of the pod network, which other nodes depend on. */
record NodeNetworkRules(ObjectReader cached) {
    Optional<String> check(String node, AdmissionRequest request) {
        String notAllowed = "node \"" + node + "\" is not allowed to ";
        for (String name :
                List.of(PodNetworkMode.ANNOTATION, PodNetworkMode.CLUSTER_CIDR_ANNOTATION)) {
            if (findNewValue(request, name).isPresent()) {
                return Optional.of(notAllowed + "set the annotation " + name);
            }
        }
        // A WireGuard device has one peer for each key, so a copy could cut the key's owner off.
        return findNewValue(request, KEY_ANNOTATION)
                .flatMap(key ->
                        cached.stream(request.resource(), "")
                                .filter(other -> annotation(other, KEY_ANNOTATION).equals(key))
                                .map(other -> Fields.text(other, "metadata", "name"))
                                .filter(owner -> !owner.equals(node))
                                .findFirst())
                .map(owner -> notAllowed + "use the WireGuard key of node \"" + owner + "\"");
    }

    private static Optional<String> findNewValue(AdmissionRequest request, String name) {
        String before = request.before().map(node -> annotation(node, name)).orElse("");
        return request.object()
                .map(node -> annotation(node, name))
                .filter(value -> !value.isEmpty() && !value.equals(before));
    }

    private static String annotation(ObjectNode node, String name) {
        return Fields.text(node, "metadata", "annotations", name);
    }
}

package io.trireme.server.scheduling;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.controllers.workload.NodeStates;
import io.trireme.server.scheduling.NodeLoss.LostService;

import tools.jackson.databind.JsonNode;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The endpoints that one namespace's Services have on a node, from one pass over their slices. */
final class ServiceEndpointCounts {
    static final String SERVICE_LABEL = "kubernetes.io/service-name";

    private final Node node;
    private final Set<String> addresses;
    private final Map<String, Set<String>> endpointsHere = new TreeMap<>();
    private final Set<String> readyElsewhere = new HashSet<>();

    /**
     * @param addresses those of the node's pods
     */
    ServiceEndpointCounts(Node node, Set<String> addresses) {
        this.node = node;
        this.addresses = addresses;
    }

    /** On a node that is not ready, the loss itself has made the endpoints unready. */
    void add(JsonNode slice) {
        String service = slice.at("/metadata/labels").path(SERVICE_LABEL).asString("");
        for (JsonNode endpoint : slice.path("endpoints")) {
            boolean ready = endpoint.at("/conditions/ready").asBoolean(true);
            String address = endpoint.at("/addresses/0").asString("");
            boolean here =
                    endpoint.path("nodeName").asString("").equals(node.getMetadata().getName())
                            || addresses.contains(address);
            if (ready && !here) {
                readyElsewhere.add(service);
                return;
            }
            if (here && (ready || !NodeStates.ready(node))) {
                // A pod with two address families is one endpoint.
                endpointsHere
                        .computeIfAbsent(service, _ -> new HashSet<>())
                        .add(endpoint.at("/targetRef/name").asString(address));
            }
        }
    }

    /** The Services that have an endpoint on the node and no ready one elsewhere, by name. */
    List<LostService> lost(String namespace) {
        return endpointsHere.entrySet().stream()
                .filter(service -> !readyElsewhere.contains(service.getKey()))
                .map(service ->
                        new LostService(namespace, service.getKey(), service.getValue().size()))
                .toList();
    }
}

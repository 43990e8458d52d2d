package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.NodeAgentNames;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The addresses at which a Node is reached. A cloud controller manager may list the address that
 * the agent listens on as an ExternalIP, with or without an InternalIP beside it.
 *
 * @param annotation the agent's own addresses, separated by a comma; empty without a cloud
 * @param listed those of the Node's status
 */
public record NodeAddresses(String annotation, List<NodeAddress> listed) {
    public static NodeAddresses of(Node node) {
        return new NodeAddresses(
                Optional.ofNullable(node.getMetadata().getAnnotations())
                        .map(all -> all.get(NodeAgentNames.PROVIDED_IP_ANNOTATION))
                        .orElse(""),
                Stream.ofNullable(node.getStatus())
                        .flatMap(status -> Stream.ofNullable(status.getAddresses()))
                        .flatMap(List::stream)
                        .toList());
    }

    public static NodeAddresses of(JsonNode node) {
        return new NodeAddresses(
                node.at("/metadata/annotations")
                        .path(NodeAgentNames.PROVIDED_IP_ANNOTATION)
                        .asString(""),
                node.at("/status/addresses")
                        .valueStream()
                        .map(one ->
                                new NodeAddress(
                                        one.path("address").asString(""),
                                        one.path("type").asString("")))
                        .toList());
    }

    /** The agent's own addresses, as far as the cloud confirms them. */
    public List<IpAddress> provided() {
        List<IpAddress> confirmed = Stream.concat(ips("InternalIP"), ips("ExternalIP")).toList();
        return Stream.of(annotation.split(","))
                .flatMap(text -> IpAddress.find(text.strip()).stream())
                .filter(confirmed::contains)
                .toList();
    }

    /** The provided addresses and the InternalIPs, or else the ExternalIPs; the best one first. */
    public List<IpAddress> preferred() {
        List<IpAddress> own =
                Stream.concat(provided().stream(), ips("InternalIP")).distinct().toList();
        return own.isEmpty() ? ips("ExternalIP").toList() : own;
    }

    private Stream<IpAddress> ips(String type) {
        return listed.stream()
                .filter(one -> type.equals(one.getType()) && one.getAddress() != null)
                .flatMap(one -> IpAddress.find(one.getAddress()).stream());
    }
}

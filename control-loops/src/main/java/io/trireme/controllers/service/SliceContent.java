package io.trireme.controllers.service;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.ForNode;
import io.fabric8.kubernetes.api.model.discovery.v1.ForZone;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a slice shall hold.
 *
 * @param before the stored slice that becomes it; empty for a new one
 * @param family which never changes in a stored slice
 */
public record SliceContent(
        Optional<EndpointSlice> before,
        String family,
        List<EndpointPort> ports,
        List<Endpoint> endpoints) {
    public SliceContent {
        requireNonNull(before, "before");
        requireNonNull(family, "family");
        ports = List.copyOf(ports);
        endpoints = List.copyOf(endpoints);
    }

    public SliceContent withBefore(EndpointSlice slice) {
        return new SliceContent(Optional.of(slice), family, ports, endpoints);
    }

    public SliceContent withEndpoints(List<Endpoint> changed) {
        return new SliceContent(before, family, ports, changed);
    }

    /** Whether the stored slice holds just this. */
    public boolean isStored() {
        return before.isPresent()
                && portsKey(ports).equals(portsKey(ports(before.get())))
                && facts(endpoints).equals(facts(endpoints(before.get())));
    }

    public static List<EndpointPort> ports(EndpointSlice slice) {
        return slice.getPorts() == null ? List.of() : slice.getPorts();
    }

    public static List<Endpoint> endpoints(EndpointSlice slice) {
        return slice.getEndpoints() == null ? List.of() : slice.getEndpoints();
    }

    /** Equal for equal ports, whatever their order and however their absent values are written. */
    public static List<String> portsKey(List<EndpointPort> ports) {
        return ports.stream()
                .map(port ->
                        "%s %s %s %s"
                                .formatted(
                                        port.getName() == null ? "" : port.getName(),
                                        port.getProtocol(),
                                        port.getPort(),
                                        port.getAppProtocol()))
                .sorted()
                .toList();
    }

    /** Whether two endpoints are the same but for their hints. */
    public static boolean sameButForHints(Endpoint one, Endpoint other) {
        return facts(one).equals(facts(other));
    }

    private static List<List<Object>> facts(List<Endpoint> endpoints) {
        return endpoints.stream()
                .map(one -> Arrays.<Object>asList(facts(one), zones(one), nodes(one)))
                .toList();
    }

    private static List<Object> facts(Endpoint endpoint) {
        EndpointConditions conditions =
                endpoint.getConditions() == null
                        ? new EndpointConditions()
                        : endpoint.getConditions();
        ObjectReference target =
                endpoint.getTargetRef() == null ? new ObjectReference() : endpoint.getTargetRef();
        return Arrays.asList(
                endpoint.getAddresses(),
                conditions.getReady(),
                conditions.getServing(),
                conditions.getTerminating(),
                endpoint.getHostname(),
                endpoint.getNodeName(),
                endpoint.getZone(),
                target.getKind(),
                target.getNamespace(),
                target.getName(),
                target.getUid());
    }

    /** The zones that an endpoint is meant for, as its hints say. */
    public static List<String> zones(Endpoint endpoint) {
        EndpointHints hints = endpoint.getHints();
        return hints == null || hints.getForZones() == null
                ? List.of()
                : hints.getForZones().stream().map(ForZone::getName).toList();
    }

    private static List<String> nodes(Endpoint endpoint) {
        EndpointHints hints = endpoint.getHints();
        return hints == null || hints.getForNodes() == null
                ? List.of()
                : hints.getForNodes().stream().map(ForNode::getName).toList();
    }
}

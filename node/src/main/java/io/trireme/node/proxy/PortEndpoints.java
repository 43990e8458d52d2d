package io.trireme.node.proxy;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.ForNode;
import io.fabric8.kubernetes.api.model.discovery.v1.ForZone;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The endpoints of one Service port in one IP family, and the selection among them by conditions
 * (KEP-1669) and topology hints (KEP-2433, KEP-3015). Every result is sorted and has no duplicates.
 */
final class PortEndpoints {
    private record Entry(
            Backend backend,
            String node,
            boolean suspected,
            boolean ready,
            boolean serving,
            boolean terminating,
            List<String> nodeHints,
            List<String> zoneHints) {
        boolean draining() {
            return serving && terminating;
        }
    }

    private final LocalNode node;
    private final List<Entry> entries;

    private PortEndpoints(LocalNode node, List<Entry> entries) {
        this.node = node;
        this.entries = entries;
    }

    /** The name, protocol and family that select ports and slices. */
    record Selector(String portName, Frontend.Protocol protocol, IpFamily family) {
        boolean matches(EndpointPort port) {
            return portName.equals(requireNonNullElse(port.getName(), ""))
                    && protocol.name().equals(requireNonNullElse(port.getProtocol(), "TCP"))
                    && ServicePlan.isPort(port.getPort());
        }
    }

    /** Leaves out the suspected endpoints, unless none of the others could take the traffic. */
    static PortEndpoints of(
            List<EndpointSlice> slices,
            Selector selector,
            LocalNode node,
            Suspects suspects,
            Consumer<String> problems) {
        var entries = new ArrayList<Entry>();
        for (EndpointSlice slice : slices) {
            Optional<EndpointPort> port =
                    orEmpty(slice.getPorts()).stream().filter(selector::matches).findFirst();
            if (port.isEmpty()
                    || !("IPv" + selector.family().version()).equals(slice.getAddressType())) {
                continue;
            }
            for (Endpoint endpoint : orEmpty(slice.getEndpoints())) {
                // The API gives no meaning to addresses after the first.
                String text = orEmpty(endpoint.getAddresses()).stream().findFirst().orElse("");
                Optional<InetAddress> address =
                        IpPrefix.parseAddress(text)
                                .filter(parsed -> IpFamily.of(parsed) == selector.family());
                if (address.isPresent()) {
                    entries.add(
                            entry(
                                    new Backend(address.get(), port.get().getPort()),
                                    endpoint,
                                    suspects));
                } else {
                    problems.accept("invalid endpoint address \"" + text + "\"");
                }
            }
        }
        List<Entry> others = entries.stream().filter(entry -> !entry.suspected()).toList();
        boolean usable = others.stream().anyMatch(entry -> entry.ready() || entry.draining());
        return new PortEndpoints(node, usable ? others : entries);
    }

    /** The backends for the traffic policy Cluster. */
    List<Backend> cluster() {
        List<Entry> ready = entries.stream().filter(Entry::ready).toList();
        if (ready.isEmpty()) {
            return backends(entries, Entry::draining);
        }
        return hinted(ready, Entry::nodeHints, node.name())
                .or(() -> hinted(ready, Entry::zoneHints, node.zone()))
                .orElseGet(() -> backends(ready, _ -> true));
    }

    /** The backends for the traffic policy Local. */
    List<Backend> local() {
        List<Backend> ready = localReady();
        return ready.isEmpty() ? backends(entries, e -> isLocal(e) && e.draining()) : ready;
    }

    List<Backend> localReady() {
        return backends(entries, entry -> isLocal(entry) && entry.ready());
    }

    List<Backend> serving() {
        return backends(entries, entry -> entry.ready() || entry.serving());
    }

    /** The backends on this node, and those whose node is not known. */
    List<Backend> possiblyLocal() {
        return backends(entries, entry -> isLocal(entry) || entry.node().isEmpty());
    }

    private boolean isLocal(Entry entry) {
        return entry.node().equals(node.name());
    }

    /** Hints apply only if every ready endpoint has some, and at least one names this place. */
    private static Optional<List<Backend>> hinted(
            List<Entry> ready, Function<Entry, List<String>> hints, String place) {
        if (ready.stream().map(hints).anyMatch(List::isEmpty)) {
            return Optional.empty();
        }
        return Optional.of(backends(ready, entry -> hints.apply(entry).contains(place)))
                .filter(backends -> !backends.isEmpty());
    }

    private static List<Backend> backends(List<Entry> entries, Predicate<Entry> filter) {
        return entries.stream().filter(filter).map(Entry::backend).sorted().distinct().toList();
    }

    private static Entry entry(Backend backend, Endpoint endpoint, Suspects suspects) {
        String node = requireNonNullElse(endpoint.getNodeName(), "");
        var conditions = requireNonNullElse(endpoint.getConditions(), new EndpointConditions());
        var hints = requireNonNullElse(endpoint.getHints(), new EndpointHints());
        return new Entry(
                backend,
                node,
                suspects.nodes().contains(node) || suspects.addresses().contains(backend.address()),
                requireNonNullElse(conditions.getReady(), true),
                requireNonNullElse(conditions.getServing(), true),
                requireNonNullElse(conditions.getTerminating(), false),
                orEmpty(hints.getForNodes()).stream().map(ForNode::getName).toList(),
                orEmpty(hints.getForZones()).stream().map(ForZone::getName).toList());
    }

    static <T> List<T> orEmpty(List<T> list) {
        return list == null ? List.of() : list;
    }
}

package io.trireme.apiserver.registry.service;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.network.ServiceExposure;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.FieldError;
import io.trireme.apiserver.registry.object.Attached;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Effects;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.store.Store;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives Services their node ports: one for each port, and one at which load balancers ask whether a
 * node has endpoints. All are claimed in the same way, so that none is given twice.
 */
final class NodePorts {
    private static final int BAND_STEP = 32;
    private static final int BAND_MIN = 16;
    private static final int BAND_MAX = 128;

    /** A dry run takes no port; as in Kubernetes it shows one that nobody has. */
    private static final int SHOWN_FIRST = 32769;

    private static final String HEALTH_PORT = "healthCheckNodePort";

    private final Claims claims;
    private final int min;
    private final int max;

    NodePorts(Store store, ServiceNetwork network, Clock clock) {
        this.claims = new Claims(store, Claims.PORTS, clock);
        this.min = network.nodePortMin();
        this.max = network.nodePortMax();
    }

    Claims claims() {
        return claims;
    }

    /**
     * A Service that is being written.
     *
     * @param had the node ports before
     * @param added those that it has now and had not, which grow while it is filled in
     */
    private record Write(
            ObjectNode service, Set<Integer> had, NavigableSet<Integer> added, boolean dryRun) {
        static Write of(ObjectNode service, Set<Integer> had, boolean dryRun) {
            var added = ports(service);
            added.removeAll(had);
            return new Write(service, had, added, dryRun);
        }
    }

    /** As {@link Effects#of}; what a write leaves to the server is filled in. */
    Attached of(Optional<ObjectNode> before, Optional<ObjectNode> after, boolean dryRun) {
        var had = before.map(NodePorts::ports).orElse(new TreeSet<>());
        if (after.isPresent()) {
            requireAskedFree(after.get(), before);
            fill(Write.of(after.get(), had, dryRun), before.isEmpty());
        }
        var has = after.map(NodePorts::ports).orElse(new TreeSet<>());
        String owner = Claims.owner(after.or(() -> before).orElseThrow());
        return claims.changes(texts(had), texts(has), owner);
    }

    static Set<String> texts(Set<Integer> ports) {
        var texts = new TreeSet<String>();
        ports.forEach(port -> texts.add(Integer.toString(port)));
        return texts;
    }

    /** All that a Service has on the nodes. */
    static NavigableSet<Integer> ports(ObjectNode service) {
        var ports = portsOfPorts(service);
        if (healthPort(service) != 0) {
            ports.add(healthPort(service));
        }
        return ports;
    }

    private static NavigableSet<Integer> portsOfPorts(ObjectNode service) {
        var ports = new TreeSet<Integer>();
        for (var port : Fields.objects(service, "spec", "ports")) {
            if (nodePort(port) != 0) {
                ports.add(nodePort(port));
            }
        }
        return ports;
    }

    private static int nodePort(ObjectNode port) {
        return (int) Fields.number(port, "nodePort");
    }

    private static int healthPort(ObjectNode service) {
        return (int) Fields.number(service, "spec", HEALTH_PORT);
    }

    private static String field(int index) {
        return "spec.ports[" + index + "].nodePort";
    }

    /** What is asked for must be free, unless the Service has it already and for the same end. */
    private void requireAskedFree(ObjectNode service, Optional<ObjectNode> before) {
        var kept = before.map(NodePorts::portsOfPorts).orElse(new TreeSet<>());
        var ports = Fields.objects(service, "spec", "ports");
        for (int i = 0; i < ports.size(); i++) {
            int port = nodePort(ports.get(i));
            if (port != 0 && !kept.contains(port)) {
                requireFree(service, field(i), port, Set.of());
            }
        }
        int port = healthPort(service);
        if (port != 0 && port != before.map(NodePorts::healthPort).orElse(0)) {
            requireFree(service, "spec." + HEALTH_PORT, port, portsOfPorts(service));
        }
    }

    /** Kubernetes answers 500 for a health check's port; here all are told in the same way. */
    private void requireFree(ObjectNode service, String field, int port, Set<Integer> others) {
        if (port < min || port > max) {
            throw invalid(
                    service,
                    field,
                    port,
                    "provided port is not in the valid range. The range of valid ports is "
                            + min
                            + "-"
                            + max);
        }
        if (others.contains(port) || claims.isTaken(Integer.toString(port))) {
            throw invalid(service, field, port, "provided port is already allocated");
        }
    }

    /**
     * @param isNew the same port number over TCP and UDP shares one node port in a new Service
     *     only, as in Kubernetes
     */
    private void fill(Write write, boolean isNew) {
        var spec = Fields.child(write.service(), "spec");
        if (ServiceExposure.getsNodePorts(spec)) {
            var ports = Fields.objects(spec, "ports");
            for (int i = 0; i < ports.size(); i++) {
                var port = ports.get(i);
                if (nodePort(port) == 0) {
                    int shared = isNew ? nodePortOf(Fields.number(port, "port"), ports) : 0;
                    port.put("nodePort", shared == 0 ? next(write, field(i)) : shared);
                }
            }
        }
        if (ServiceExposure.isHealthChecked(spec) && healthPort(write.service()) == 0) {
            spec.put(HEALTH_PORT, next(write, "spec." + HEALTH_PORT));
        }
    }

    /** The first node port that a port of this number has; zero if none has one. */
    private static int nodePortOf(long number, List<ObjectNode> ports) {
        return ports.stream()
                .filter(port -> Fields.number(port, "port") == number && nodePort(port) != 0)
                .findFirst()
                .map(NodePorts::nodePort)
                .orElse(0);
    }

    private int next(Write write, String field) {
        var added = write.added();
        int next;
        if (write.dryRun()) {
            next = added.isEmpty() ? SHOWN_FIRST : added.last() + 1;
        } else {
            next = free(write, field);
        }
        added.add(next);
        return next;
    }

    private int free(Write write, String field) {
        int count = max - min + 1;
        int band = count <= BAND_MIN ? 0 : Math.clamp(count / BAND_STEP, BAND_MIN, BAND_MAX);
        return claims.choose(
                        new Claims.Choice(count, band),
                        n -> Integer.toString(min + n),
                        port -> isOwn(write, Integer.parseInt(port)))
                .map(n -> min + n)
                .orElseThrow(() ->
                        invalid(
                                write.service(),
                                field,
                                0,
                                "failed to allocate a nodePort: range is full"));
    }

    private static boolean isOwn(Write write, int port) {
        return write.had().contains(port) || write.added().contains(port);
    }

    private static ApiStatusException invalid(
            ObjectNode service, String field, int port, String why) {
        return Failures.invalid(
                "",
                "Service",
                ObjectMeta.name(service),
                List.of(FieldError.invalid(field, Integer.toString(port), why)));
    }
}

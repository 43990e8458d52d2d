package io.trireme.api.kinds.network;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Problems;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.api.names.Names;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * What only Services of type LoadBalancer may ask for, and what is reported of balancers, those of
 * Ingresses among them.
 */
final class LoadBalancerCheck {
    private static final String ONLY_BALANCED = "may only be used when `type` is 'LoadBalancer'";
    private static final String RANGES_ANNOTATION =
            "service.beta.kubernetes.io/load-balancer-source-ranges";
    private static final String CLASS = "spec.loadBalancerClass";
    private static final String POINTS = "status.loadBalancer.ingress";

    private LoadBalancerCheck() {}

    /**
     * @param before the Service that is updated; a missing node for a new one
     */
    static void spec(ObjectNode service, JsonNode before, Problems problems) {
        var spec = service.path("spec");
        sourceRanges(service, before, problems);
        if (!ServiceExposure.isBalanced(spec)
                && Fields.has(spec, "allocateLoadBalancerNodePorts")) {
            problems.forbidden("spec.allocateLoadBalancerNodePorts", ONLY_BALANCED);
        }
        balancerClass(spec, problems);
    }

    /** Ranges that are already stored may stay. */
    private static void sourceRanges(ObjectNode service, JsonNode before, Problems problems) {
        boolean balanced = ServiceExposure.isBalanced(service.path("spec"));
        var ranges = Fields.strings(service, "spec", "loadBalancerSourceRanges");
        if (!ranges.isEmpty()) {
            // The capital letter is Kubernetes' own.
            String field = "spec.LoadBalancerSourceRanges";
            if (!balanced) {
                problems.forbidden(field, ONLY_BALANCED);
            }
            var known =
                    Fields.strings(before, "spec", "loadBalancerSourceRanges").stream()
                            .map(String::strip)
                            .toList();
            for (int i = 0; i < ranges.size(); i++) {
                String range = ranges.get(i).strip();
                if (!known.contains(range)) {
                    problems.invalid(field + "[" + i + "]", range, IpRange.faults(range));
                }
            }
            return;
        }
        var annotation = Fields.at(service, "metadata", "annotations", RANGES_ANNOTATION);
        if (!annotation.isString()) {
            return;
        }
        String field = "metadata.annotations[" + RANGES_ANNOTATION + "]";
        if (!balanced) {
            problems.forbidden(field, ONLY_BALANCED);
        }
        boolean changed =
                !annotation.equals(Fields.at(before, "metadata", "annotations", RANGES_ANNOTATION));
        if (changed && !annotation.stringValue().isBlank()) {
            for (String range : annotation.stringValue().split(",", -1)) {
                problems.invalid(field, range.strip(), IpRange.faults(range.strip()));
            }
        }
    }

    private static void balancerClass(JsonNode spec, Problems problems) {
        if (!Fields.has(spec, "loadBalancerClass")) {
            return;
        }
        if (ServiceExposure.isBalanced(spec)) {
            String name = Fields.text(spec, "loadBalancerClass");
            problems.invalid(CLASS, name, Names.qualifiedName(name));
        } else {
            problems.forbidden(CLASS, ONLY_BALANCED);
        }
    }

    /** The controller that a Service has chosen, and the port it asks nodes at, stay. */
    static void update(JsonNode spec, JsonNode old, Problems problems) {
        if (ServiceExposure.isBalanced(spec)
                && ServiceExposure.isBalanced(old)
                && !Fields.same(spec.path("loadBalancerClass"), old.path("loadBalancerClass"))) {
            problems.invalid(CLASS, spec.path("loadBalancerClass"), "may not change once set");
        }
        // Kubernetes looks at the class of an updated Service twice.
        balancerClass(spec, problems);
        if (ServiceExposure.isHealthChecked(spec)
                && ServiceExposure.isHealthChecked(old)
                && !Fields.same(
                        spec.path("healthCheckNodePort"), old.path("healthCheckNodePort"))) {
            problems.forbidden("spec.healthCheckNodePort", Problems.IMMUTABLE);
        }
    }

    /** Where the balancer of a Service takes traffic in. */
    static void serviceStatus(ObjectNode service, ObjectNode before, Problems problems) {
        var points = points(service);
        if (!ServiceExposure.isBalanced(service.path("spec")) && !points.isEmpty()) {
            problems.forbidden(POINTS, "may only be used when `spec.type` is 'LoadBalancer'");
            return;
        }
        var known = addresses(before);
        for (int i = 0; i < points.size(); i++) {
            var point = points.get(i);
            String field = POINTS + "[" + i + "]";
            address(point, field, known, problems);
            mode(point, field + ".ipMode", problems);
            hostname(point, field, problems);
        }
    }

    /** Whether nodes see the balancer's address or their own as the one that is called. */
    private static void mode(ObjectNode point, String field, Problems problems) {
        boolean addressed = !Fields.empty(point, "ip");
        if (addressed && !Fields.has(point, "ipMode")) {
            problems.required(field, "must be specified when `ip` is set");
        } else if (addressed) {
            problems.oneOf(field, Fields.text(point, "ipMode"), "Proxy", "VIP");
        } else if (Fields.has(point, "ipMode")) {
            problems.forbidden(field, "may not be specified when `ip` is not set");
        }
    }

    /** Where the balancer of an Ingress takes traffic in. */
    static void ingressStatus(ObjectNode ingress, ObjectNode before, Problems problems) {
        var points = points(ingress);
        var known = addresses(before);
        for (int i = 0; i < points.size(); i++) {
            String field = POINTS + "[" + i + "]";
            address(points.get(i), field, known, problems);
            hostname(points.get(i), field, problems);
        }
    }

    private static List<ObjectNode> points(ObjectNode object) {
        return Fields.objects(object, "status", "loadBalancer", "ingress");
    }

    private static List<String> addresses(ObjectNode object) {
        return points(object).stream().map(point -> Fields.text(point, "ip")).toList();
    }

    /** An address that is already stored may stay. */
    private static void address(
            ObjectNode point, String field, List<String> known, Problems problems) {
        String ip = Fields.text(point, "ip");
        if (!ip.isEmpty() && !known.contains(ip)) {
            problems.invalid(field + ".ip", ip, IpAddress.faults(ip));
        }
    }

    private static void hostname(ObjectNode point, String field, Problems problems) {
        String host = Fields.text(point, "hostname");
        if (!host.isEmpty()) {
            problems.invalid(field + ".hostname", host, Names.dns1123Subdomain(host));
            if (IpAddress.find(host).isPresent()) {
                problems.invalid(field + ".hostname", host, IngressCheck.NO_IP);
            }
        }
    }
}

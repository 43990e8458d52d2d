package io.trireme.api.kinds.network;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.ObjectMetaRules;
import io.trireme.api.kinds.Problems;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.Names;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * What makes a Service invalid before its addresses and ports are allocated. Addresses that are
 * already stored may stay.
 */
final class ServiceCheck {
    static final String TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";
    static final String TOPOLOGY_MODE = "service.kubernetes.io/topology-mode";

    /** Seconds: a day. */
    private static final int AFFINITY_MAX = 86400;

    private final ObjectNode service;
    private final JsonNode before;
    private final JsonNode spec;
    private final String type;
    private final List<String> addresses;
    private final Problems problems;

    private ServiceCheck(ObjectNode service, JsonNode before, Problems problems) {
        this.service = service;
        this.before = before;
        this.spec = service.path("spec");
        this.type = Fields.text(spec, "type");
        this.addresses = Fields.strings(spec, "clusterIPs");
        this.problems = problems;
    }

    static void create(ObjectNode service, Problems problems) {
        new ServiceCheck(service, MissingNode.getInstance(), problems).all();
    }

    static void update(ObjectNode service, ObjectNode before, Problems problems) {
        addressesStay(service, before, problems);
        LoadBalancerCheck.update(service.path("spec"), before.path("spec"), problems);
        new ServiceCheck(service, before, problems).all();
    }

    /** Addresses stay while the Service needs them; that one goes is a matter of the policy. */
    private static void addressesStay(ObjectNode service, ObjectNode before, Problems problems) {
        if (Fields.text(service, "spec", "type").equals("ExternalName")
                || Fields.text(before, "spec", "type").equals("ExternalName")) {
            return;
        }
        var addresses = Fields.strings(service, "spec", "clusterIPs");
        var old = Fields.strings(before, "spec", "clusterIPs");
        for (int i = 0; i < Math.min(addresses.size(), old.size()); i++) {
            if (!addresses.get(i).equals(old.get(i))) {
                problems.invalid(
                        "spec.clusterIPs[" + i + "]",
                        Fields.at(service, "spec", "clusterIPs"),
                        "may not change once set");
            }
        }
    }

    private void all() {
        topology();
        var ports = Fields.objects(spec, "ports");
        boolean headless = addresses.equals(List.of("None"));
        if (ports.isEmpty() && !headless && !type.equals("ExternalName")) {
            problems.required("spec.ports");
        }
        if (headless && ServiceExposure.mayHaveNodePorts(spec)) {
            problems.invalid(
                    "spec.clusterIPs[0]",
                    "None",
                    "may not be set to 'None' for " + type + " services");
        }
        if (type.equals("ExternalName")) {
            externalName();
        }
        ServicePortsCheck.each(ports, problems);
        ObjectMetaRules.checkLabels(spec.path("selector"), "spec.selector", problems);
        affinity();
        if (!type.equals("ExternalName")) {
            clusterAddresses();
        }
        externalAddresses();
        problems.oneOf("spec.type", type, "ClusterIP", "ExternalName", "LoadBalancer", "NodePort");
        ServicePortsCheck.together(ports, type, problems);
        LoadBalancerCheck.spec(service, before, problems);
        traffic();
    }

    /** The annotation has an older name, too. */
    private void topology() {
        var hints = Fields.at(service, "metadata", "annotations", TOPOLOGY_HINTS);
        var mode = Fields.at(service, "metadata", "annotations", TOPOLOGY_MODE);
        if (hints.isString() && mode.isString() && !hints.equals(mode)) {
            problems.invalid(
                    "metadata.annotations[" + TOPOLOGY_MODE + "]",
                    mode,
                    "must match annotations[" + TOPOLOGY_HINTS + "] when both are specified");
        }
    }

    private void externalName() {
        for (var field : List.of("clusterIPs", "ipFamilies", "ipFamilyPolicy")) {
            if (!Fields.empty(spec, field)) {
                problems.forbidden("spec." + field, "may not be set for ExternalName services");
            }
        }
        String name = Fields.text(spec, "externalName");
        if (name.isEmpty()) {
            problems.required("spec.externalName");
        } else {
            String plain = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
            problems.invalid("spec.externalName", plain, Names.dns1123Subdomain(plain));
        }
    }

    private void affinity() {
        String affinity = Fields.text(spec, "sessionAffinity");
        problems.oneOf("spec.sessionAffinity", affinity, "ClientIP", "None");
        if (affinity.equals("ClientIP")) {
            long seconds =
                    Fields.number(spec, "sessionAffinityConfig", "clientIP", "timeoutSeconds");
            if (seconds <= 0 || seconds > AFFINITY_MAX) {
                problems.invalid(
                        "spec.sessionAffinityConfig.clientIP.timeoutSeconds",
                        seconds,
                        "must be greater than 0 and less than " + AFFINITY_MAX);
            }
        }
    }

    private void clusterAddresses() {
        var known = Fields.strings(before, "spec", "clusterIPs");
        String single = Fields.text(spec, "clusterIP");
        if (!single.isEmpty() && !addresses.isEmpty() && !addresses.getFirst().equals(single)) {
            problems.invalid(
                    "spec.clusterIPs",
                    spec.path("clusterIPs"),
                    "first value must match `clusterIP`");
        }
        for (int i = 0; i < addresses.size(); i++) {
            String address = addresses.get(i);
            if (i == 0 && address.equals("None")) {
                if (addresses.size() > 1) {
                    problems.invalid(
                            "spec.clusterIPs",
                            spec.path("clusterIPs"),
                            "'None' must be the first and only value");
                }
            } else if (!known.contains(address)) {
                problems.invalid("spec.clusterIPs[" + i + "]", address, IpAddress.faults(address));
            }
        }
    }

    private void externalAddresses() {
        var known = Fields.strings(before, "spec", "externalIPs");
        var external = Fields.strings(spec, "externalIPs");
        for (int i = 0; i < external.size(); i++) {
            String address = external.get(i);
            var faults = known.contains(address) ? List.<String>of() : IpAddress.faults(address);
            problems.invalid(
                    "spec.externalIPs[" + i + "]",
                    address,
                    faults.isEmpty() ? EndpointAddress.faults(address) : faults);
        }
    }

    private void traffic() {
        String policy = Fields.text(spec, "externalTrafficPolicy");
        if (ServiceExposure.isReachable(spec)) {
            problems.oneOf("spec.externalTrafficPolicy", policy, "Cluster", "Local");
        } else if (!policy.isEmpty()) {
            problems.invalid(
                    "spec.externalTrafficPolicy",
                    policy,
                    "may only be set for externally-accessible services");
        }
        long healthPort = Fields.number(spec, "healthCheckNodePort");
        if (healthPort != 0 && !ServiceExposure.isHealthChecked(spec)) {
            problems.invalid(
                    "spec.healthCheckNodePort",
                    healthPort,
                    "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is"
                            + " 'Local'");
        }
        if (Fields.has(spec, "internalTrafficPolicy")) {
            problems.oneOf(
                    "spec.internalTrafficPolicy",
                    Fields.text(spec, "internalTrafficPolicy"),
                    "Cluster",
                    "Local");
        }
        if (Fields.has(spec, "trafficDistribution")) {
            problems.oneOf(
                    "spec.trafficDistribution",
                    Fields.text(spec, "trafficDistribution"),
                    "PreferClose",
                    "PreferSameZone",
                    "PreferSameNode");
        }
    }
}

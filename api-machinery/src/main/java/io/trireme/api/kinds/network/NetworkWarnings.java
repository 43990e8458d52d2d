package io.trireme.api.kinds.network;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Warnings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** Warnings for Services, their endpoints, Ingresses and NetworkPolicies. */
final class NetworkWarnings {
    private NetworkWarnings() {}

    static void service(ObjectNode service, Warnings warnings) {
        JsonNode spec = service.path("spec");
        if (Fields.has(service, "metadata", "annotations", ServiceCheck.TOPOLOGY_HINTS)) {
            warnings.add(
                    "annotation "
                            + ServiceCheck.TOPOLOGY_HINTS
                            + " is deprecated, please use "
                            + ServiceCheck.TOPOLOGY_MODE
                            + " instead");
        }
        Warnings.each(spec, "spec", "clusterIPs[]", warnings::address);
        boolean headless = Fields.text(spec, "clusterIP").equals("None");
        if (headless) {
            ignoredWhenHeadless(spec, warnings);
        }
        boolean external = !Fields.empty(spec, "externalIPs");
        boolean named = Fields.text(spec, "type").equals("ExternalName");
        Warnings.each(spec, "spec", "externalIPs[]", warnings::address);
        if (external && !headless && !named) {
            warnings.add(
                    "spec.externalIPs is deprecated and may no longer be implemented in some clusters");
        }
        Warnings.each(spec, "spec", "loadBalancerIP", warnings::address);
        Warnings.each(spec, "spec", "loadBalancerSourceRanges[]", warnings::range);
        if (named && external) {
            warnings.add("spec.externalIPs is ignored when spec.type is \"ExternalName\"");
        }
        if (!named && !Fields.empty(spec, "externalName")) {
            warnings.add("spec.externalName is ignored when spec.type is not \"ExternalName\"");
        }
        if (Fields.text(spec, "trafficDistribution").equals("PreferClose")) {
            warnings.add(
                    "spec.trafficDistribution",
                    "\"PreferClose\" is deprecated; use \"PreferSameZone\"");
        }
    }

    private static void ignoredWhenHeadless(JsonNode spec, Warnings warnings) {
        for (String field : List.of("loadBalancerIP", "externalIPs")) {
            if (!Fields.empty(spec, field)) {
                warnings.add("spec." + field + " is ignored for headless services");
            }
        }
        if (!Fields.text(spec, "sessionAffinity").equals("None")) {
            warnings.add("spec.SessionAffinity is ignored for headless services");
        }
    }

    /** For the status of a Service or an Ingress. */
    static void loadBalancer(ObjectNode object, Warnings warnings) {
        Warnings.each(
                object,
                "",
                "status.loadBalancer.ingress[]",
                (ingress, at) -> warnings.address(ingress.path("ip"), at));
    }

    static void endpoints(ObjectNode endpoints, Warnings warnings) {
        Warnings.each(endpoints, "", "subsets[].addresses[].ip", warnings::address);
        Warnings.each(endpoints, "", "subsets[].notReadyAddresses[].ip", warnings::address);
    }

    static void endpointSlice(ObjectNode slice, Optional<ObjectNode> before, Warnings warnings) {
        if (before.isEmpty() && Fields.text(slice, "addressType").equals("FQDN")) {
            warnings.add("spec.addressType", "FQDN endpoints are deprecated");
        }
        Warnings.each(slice, "", "endpoints[].addresses[]", warnings::address);
    }

    static void networkPolicy(ObjectNode policy, Warnings warnings) {
        for (String peers : List.of("spec.ingress[].from[]", "spec.egress[].to[]")) {
            Warnings.each(policy, "", peers + ".ipBlock.cidr", warnings::range);
            Warnings.each(policy, "", peers + ".ipBlock.except[]", warnings::range);
        }
    }
}

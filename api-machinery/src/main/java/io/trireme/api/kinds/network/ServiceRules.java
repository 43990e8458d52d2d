package io.trireme.api.kinds.network;

import io.trireme.api.kinds.DefaultTable;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.KindRulesBuilder.StatusMetadata;
import io.trireme.api.kinds.NameRules;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** Services; their addresses and node ports are allocated by the registry. */
public final class ServiceRules {
    private static final DefaultTable SPEC =
            new DefaultTable(
                    """
                    sessionAffinity = "None"
                    type = "ClusterIP"
                    ports[].protocol = "TCP"
                    """);

    private ServiceRules() {}

    /** Of a cluster with addresses of one family, IPv4. */
    public static KindRules rules() {
        return rules(List.of("IPv4"));
    }

    /**
     * @param families of which the cluster has addresses, the usual one first
     */
    public static KindRules rules(List<String> families) {
        var ofCluster = new ServiceFamilies(families);
        return new KindRulesBuilder()
                .emptyFields(object -> {
                    Fields.child(object, "spec");
                    Fields.child(Fields.child(object, "status"), "loadBalancer");
                })
                .defaults(ServiceRules::applyDefaults)
                .status(StatusMetadata.ALL_OPEN)
                .onCreate(object -> {
                    clusterIps(object);
                    ofCluster.complete(object, Optional.empty());
                    dropUnusedPolicy(object);
                })
                .onUpdate((object, before) -> {
                    clusterIps(object);
                    ServiceUpdate.complete(object, before);
                    ofCluster.complete(object, Optional.of(before));
                    dropUnusedPolicy(object);
                })
                .nameRule(NameRules.LABEL)
                .check(ofCluster::check)
                .checkCreate(ServiceCheck::create)
                .checkUpdate(ServiceCheck::update)
                .checkUpdate(ofCluster::checkUpdate)
                .checkStatusUpdate(LoadBalancerCheck::serviceStatus)
                .warnings(NetworkWarnings::service)
                .statusWarnings(NetworkWarnings::loadBalancer)
                .updateMayCreate()
                .build();
    }

    private static void applyDefaults(ObjectNode object) {
        var spec = Fields.child(object, "spec");
        SPEC.apply(spec);
        if (Fields.text(spec, "sessionAffinity").equals("ClientIP")) {
            var clientIp = Fields.child(Fields.child(spec, "sessionAffinityConfig"), "clientIP");
            Fields.putIfAbsent(clientIp, "timeoutSeconds", 10800);
        } else {
            spec.remove("sessionAffinityConfig");
        }
        for (var port : Fields.objects(spec, "ports")) {
            var target = port.path("targetPort");
            if (Fields.empty(port, "targetPort") || (target.isNumber() && target.intValue() == 0)) {
                Fields.put(port, "targetPort", Fields.number(port, "port"));
            }
        }
        if (ServiceExposure.isReachable(spec)) {
            Fields.putIfAbsent(spec, "externalTrafficPolicy", "Cluster");
        }
        if (ServiceExposure.isBalanced(spec)) {
            Fields.putIfAbsent(spec, "allocateLoadBalancerNodePorts", true);
            for (var point : Fields.objects(object, "status", "loadBalancer", "ingress")) {
                if (!Fields.empty(point, "ip")) {
                    Fields.putIfAbsent(point, "ipMode", "VIP");
                }
            }
        }
        if (!Fields.text(spec, "type").equals("ExternalName")) {
            Fields.putIfAbsent(spec, "internalTrafficPolicy", "Cluster");
        }
        if (Fields.empty(spec, "clusterIP")) {
            spec.remove("clusterIP");
        }
    }

    /** The first of the list and the single field are one value; who sets one owns that one. */
    private static void clusterIps(ObjectNode object) {
        var spec = Fields.child(object, "spec");
        if (!Fields.empty(spec, "clusterIP") && Fields.empty(spec, "clusterIPs")) {
            spec.putArray("clusterIPs").add(Fields.text(spec, "clusterIP"));
        } else if (Fields.empty(spec, "clusterIP") && !Fields.empty(spec, "clusterIPs")) {
            spec.put("clusterIP", Fields.strings(spec, "clusterIPs").getFirst());
        }
    }

    private static void dropUnusedPolicy(ObjectNode object) {
        if (Fields.text(object, "spec", "type").equals("ExternalName")) {
            Fields.child(object, "spec").remove("internalTrafficPolicy");
        }
    }
}

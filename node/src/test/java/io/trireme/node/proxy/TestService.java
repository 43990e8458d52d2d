package io.trireme.node.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.trireme.client.ObjectKey;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** API objects for tests. A Service has port 80 for TCP and UDP, and its endpoints port 8080. */
public final class TestService {
    private TestService() {}

    public static Service service(String name, String... clusterIps) {
        return new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withType("ClusterIP")
                .withClusterIP(clusterIps[0])
                .withClusterIPs(clusterIps)
                .addNewPort()
                .withName("tcp")
                .withProtocol("TCP")
                .withPort(80)
                .endPort()
                .addNewPort()
                .withName("udp")
                .withProtocol("UDP")
                .withPort(80)
                .endPort()
                .endSpec()
                .build();
    }

    public static Service loadBalancer(
            String name, String clusterIp, int nodePort, String ingressIp) {
        Service service =
                service(name, clusterIp)
                        .edit()
                        .withNewStatus()
                        .withNewLoadBalancer()
                        .addNewIngress()
                        .withIp(ingressIp)
                        .endIngress()
                        .endLoadBalancer()
                        .endStatus()
                        .build();
        service.getSpec().setType("LoadBalancer");
        service.getSpec().getPorts().forEach(port -> port.setNodePort(nodePort));
        return service;
    }

    public static EndpointSlice slice(String service, String addressType, Endpoint... endpoints) {
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(service + "-" + addressType.charAt(3))
                .addToLabels("kubernetes.io/service-name", service)
                .endMetadata()
                .withAddressType(addressType)
                .addNewPort()
                .withName("tcp")
                .withProtocol("TCP")
                .withPort(8080)
                .endPort()
                .addNewPort()
                .withName("udp")
                .withProtocol("UDP")
                .withPort(8080)
                .endPort()
                .withEndpoints(List.of(endpoints))
                .build();
    }

    public static Endpoint ready(String address, String node) {
        return new EndpointBuilder().withAddresses(address).withNodeName(node).build();
    }

    static Endpoint notReady(String address, String node) {
        return ready(address, node).edit().withNewConditions(false, false, false).build();
    }

    static Endpoint terminating(String address, String node) {
        return ready(address, node).edit().withNewConditions(false, true, true).build();
    }

    /** New plans for a few of five Services, which compete for few addresses and endpoints. */
    static Map<ObjectKey, ServicePlan> randomPlans(Random random, LocalNode node) {
        var plans = new TreeMap<ObjectKey, ServicePlan>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            Service service =
                    loadBalancer(
                            "s" + random.nextInt(5),
                            "10.96.0." + random.nextInt(4),
                            30000 + random.nextInt(4),
                            "10.96.0." + random.nextInt(8));
            var spec = service.getSpec();
            spec.setClusterIPs(List.of(spec.getClusterIP(), "fd96::" + random.nextInt(4)));
            spec.setSessionAffinity(random.nextInt(3) == 0 ? "ClientIP" : "None");
            spec.setExternalTrafficPolicy(random.nextBoolean() ? "Local" : "Cluster");
            spec.setInternalTrafficPolicy(random.nextInt(3) == 0 ? "Local" : "Cluster");
            spec.setLoadBalancerSourceRanges(
                    random.nextBoolean() ? List.of() : List.of(random.nextInt(3) + ".0.0.0/8"));
            List<EndpointSlice> slices =
                    List.of(
                            randomSlice(random, "IPv4", "10.0.0.", node),
                            randomSlice(random, "IPv6", "fd44::", node));
            plans.put(
                    ObjectKey.of(service),
                    random.nextInt(5) == 0
                            ? ServicePlan.NONE
                            : ServicePlan.of(service, slices, node));
        }
        return plans;
    }

    private static EndpointSlice randomSlice(
            Random random, String type, String prefix, LocalNode node) {
        return slice(
                "any",
                type,
                random.ints(random.nextInt(5), 1, 6)
                        .mapToObj(
                                host -> ready(prefix + host, host % 2 == 0 ? node.name() : "there"))
                        .toArray(Endpoint[]::new));
    }
}

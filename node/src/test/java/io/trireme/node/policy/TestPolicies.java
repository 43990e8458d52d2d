package io.trireme.node.policy;

import static io.trireme.node.kubelet.reference.FakeNode.parse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.trireme.api.pod.PeerGroup;

import java.util.List;
import java.util.stream.Collectors;

/** API objects from JSON in which a backtick stands for a quotation mark. */
final class TestPolicies {
    private TestPolicies() {}

    static NetworkPolicy policy(String name, String spec) {
        return parse(
                NetworkPolicy.class,
                "{`metadata`:{`namespace`:`default`,`name`:`%s`},`spec`:{%s}}"
                        .formatted(name, spec));
    }

    /** The selector of the pod of this name. */
    static String app(String name) {
        return "`podSelector`:{`matchLabels`:{`app`:`" + name + "`}}";
    }

    /** A pod whose uid and label are its name, and whose TCP port 8080 is named web. */
    static Pod pod(String name, String node, List<String> addresses) {
        return parse(
                Pod.class,
                """
                {`metadata`:{`namespace`:`default`,`name`:`%1$s`,`uid`:`%1$s`,`labels`:{`app`:`%1$s`}},
                 `spec`:{`nodeName`:`%2$s`,`containers`:[{`name`:`c`,`ports`:[{`name`:`web`,`containerPort`:8080}]}]},
                 `status`:{`podIPs`:[%3$s]}}\
                """
                        .formatted(
                                name,
                                node,
                                addresses.stream()
                                        .map(ip -> "{`ip`:`" + ip + "`}")
                                        .collect(Collectors.joining(","))));
    }

    /** A slice as the API server returns it. */
    static EndpointSlice slice(PeerGroup group, String podUid, String address) {
        return parse(
                EndpointSlice.class,
                """
                {`metadata`:{`namespace`:`kube-system`,`name`:`%s`,`labels`:{`%s`:`%s`,`%s`:`%s`}},
                 `addressType`:`%s`,`ports`:%s,
                 `endpoints`:[{`addresses`:[`%s`],`targetRef`:{`uid`:`%s`}}]}\
                """
                        .formatted(
                                PeerGroup.hash(group.id() + address),
                                PeerGroup.MANAGED_BY_LABEL,
                                PeerGroup.MANAGED_BY,
                                PeerGroup.ID_LABEL,
                                group.id(),
                                address.contains(":") ? "IPv6" : "IPv4",
                                group instanceof PeerGroup.NamedPort ? "[{`port`:8080}]" : "null",
                                address,
                                podUid));
    }
}

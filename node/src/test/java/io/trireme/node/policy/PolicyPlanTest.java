package io.trireme.node.policy;

import static io.trireme.node.policy.TestPolicies.app;
import static io.trireme.node.policy.TestPolicies.pod;
import static io.trireme.node.policy.TestPolicies.policy;
import static io.trireme.node.policy.TestPolicies.slice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.Element;
import io.trireme.node.linux.Transaction;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

final class PolicyPlanTest {
    private final Pod web = pod("web", "n", List.of("10.0.0.2"));

    private Set<NftObject> plan(List<EndpointSlice> slices, NetworkPolicy... policies) {
        return PolicyPlan.of(
                LocalPod.merge(List.of(web), List.of()),
                _ -> Stream.of(policies).map(TrafficPolicy::of).map(Policy::new).toList(),
                _ -> slices,
                Optional.empty());
    }

    private String script(NetworkPolicy... policies) {
        return Transaction.replace(PolicyPlan.TABLE, plan(List.of(), policies));
    }

    @Test
    void nodeWithoutASelectedPodHasNoRules() {
        assertEquals(Set.of(), plan(List.of()));
        assertEquals(Set.of(), plan(List.of(), policy("p", app("other"))));
    }

    @Test
    void hostNetworkPodIsNeverSelected() {
        web.getSpec().setHostNetwork(true);

        assertEquals(Set.of(), plan(List.of(), policy("p", "`podSelector`:{}")));
    }

    @Test
    void selectedPodWithoutAnAddressClosesUnknownAddresses() {
        web.getStatus().setPodIPs(List.of());

        assertTrue(script(policy("p", app("web"))).contains("pod-ingress drop\n"));
    }

    @Test
    void policyTypesDecideTheIsolatedDirections() {
        String open = "4 { 10.0.0.2 : accept }";
        String egress =
                script(policy("p", app("web") + ",`policyTypes`:[`Egress`],`ingress`:[{}]"));
        String ingress = script(policy("p", app("web") + ",`policyTypes`:[`Ingress`]"));

        assertTrue(egress.contains("pod-ingress" + open), egress);
        assertFalse(egress.contains("pod-egress" + open), egress);
        assertTrue(ingress.contains("pod-egress" + open), ingress);
        assertFalse(ingress.contains("pod-ingress" + open), ingress);
    }

    @Test
    void newPeerIsOneElement() {
        var policy = policy("p", app("web") + ",`ingress`:[{`from`:[{" + app("client") + "}]}]");
        PeerGroup group = TrafficPolicy.of(policy).publishedGroups().getFirst();

        var added = new HashSet<>(plan(List.of(slice(group, "client", "10.0.1.2")), policy));
        added.removeAll(plan(List.of(), policy));

        assertEquals(Set.of(new Element("peers4-" + group.id(), "10.0.1.2", "")), added);
    }

    @Test
    void sliceWithNullListsAddsNothing() {
        var policy = policy("p", app("web") + ",`egress`:[{`ports`:[{`port`:`web`}]}]");
        var empty = new EndpointSlice();
        empty.setPorts(null);
        empty.setEndpoints(null);

        assertEquals(plan(List.of(), policy), plan(List.of(empty), policy));
    }

    @Test
    void overlappingPortsAreMergedForEachProtocol() {
        String script =
                script(
                        policy(
                                "p",
                                app("web")
                                        + """
                                        ,`ingress`:[{`ports`:[{`port`:80,`endPort`:90},{`port`:85,`endPort`:95},{`port`:443},
                                        {`protocol`:`SCTP`},{`protocol`:`UDP`,`port`:`web`}]}]\
                                        """));

        assertTrue(script.contains("meta l4proto tcp th dport { 80-95, 443 } accept"), script);
        assertTrue(script.contains("meta l4proto sctp th dport { 0-65535 } accept"), script);
        assertFalse(script.contains("8080"), "the pod's port web is a TCP port");
    }

    @Test
    void exceptionAppliesToItsOwnBlockOnly() {
        var blocks =
                List.of(
                        new IPBlock(
                                "10.0.0.0/8", List.of("10.1.0.0/16", "10.1.2.0/24", "10.0.0.0/24")),
                        new IPBlock("10.1.5.5/32", List.of()),
                        new IPBlock("192.168.0.0/16", List.of("no range")),
                        new IPBlock("::/0", List.of("8000::/1")));

        assertEquals(
                Optional.of("{ 10.0.1.0-10.0.255.255, 10.1.5.5, 10.2.0.0-10.255.255.255 }"),
                IpBlocks.elements(blocks, IpFamily.IPV4));
        assertEquals(
                Optional.of("{ 0:0:0:0:0:0:0:0-7fff:ffff:ffff:ffff:ffff:ffff:ffff:ffff }"),
                IpBlocks.elements(blocks, IpFamily.IPV6));
    }

    @Test
    void usersTextReachesNoRule() {
        var policy =
                policy(
                        "TEXT }",
                        app("web")
                                + """
                                ,`egress`:[{`to`:[{`podSelector`:{`matchLabels`:{`TEXT`:`TEXT }`}}},{`ipBlock`:{`cidr`:`TEXT }`}}],
                                `ports`:[{`port`:`TEXT }`},{`protocol`:`TEXT }`,`port`:1}]}]\
                                """);
        var slices = List.of(slice(new PeerGroup.NamedPort("x", "TCP"), "TEXT", "TEXT }"));

        String script = Transaction.replace(PolicyPlan.TABLE, plan(slices, policy));

        assertFalse(script.contains("TEXT") || script.contains("text"), script);
    }

    @Test
    void oversizedPolicyAllowsNothingAndLeavesOthersInForce() {
        String rules = String.join(",", Collections.nCopies(TrafficPolicy.TERMS_MAX + 1, "{}"));

        List<List<String>> chains =
                plan(
                                List.of(),
                                policy("huge", app("web") + ",`ingress`:[" + rules + "]"),
                                policy("small", app("web") + ",`ingress`:[{}]"))
                        .stream()
                        .flatMap(one ->
                                one instanceof Chain chain && chain.name().startsWith("policy-")
                                        ? Stream.of(chain.rules())
                                        : Stream.empty())
                        .toList();

        assertEquals(List.of(List.of(), List.of("accept")), chains);
    }

    @Test
    void mirrorPodThatNamesAnotherPodsUidLeavesThatPodIsolated() {
        Pod mirror = pod("mirror", "n", List.of());
        mirror.getMetadata().setAnnotations(Map.of("kubernetes.io/config.mirror", "web"));
        var isolated = LocalPod.of(web, List.of("10.0.0.2"));

        assertTrue(LocalPod.merge(List.of(web, mirror), List.of()).contains(isolated));
    }

    @Test
    void staticPodHasTheLabelsOfItsManifest() {
        Pod mirror = pod("edited", "n", List.of("10.0.0.9"));
        mirror.getMetadata().setAnnotations(Map.of("kubernetes.io/config.mirror", "web"));
        var reported = List.of(LocalPod.of(web, List.of("10.0.0.2")));

        assertEquals(reported, LocalPod.merge(List.of(mirror), reported));
    }

    @Test
    void addressBelongsToThePodThatTheKubeletReportedLast() {
        Pod next = pod("next", "n", List.of("10.0.0.2"));
        var address = List.of(InetAddress.ofLiteral("10.0.0.2"));

        assertEquals(
                List.of(new LocalPod(web, List.of()), new LocalPod(next, List.of())),
                LocalPod.merge(List.of(web, next), List.of()));
        assertEquals(
                List.of(new LocalPod(web, List.of()), new LocalPod(next, address)),
                LocalPod.merge(
                        List.of(web),
                        List.of(new LocalPod(web, address), new LocalPod(next, address))));
    }
}

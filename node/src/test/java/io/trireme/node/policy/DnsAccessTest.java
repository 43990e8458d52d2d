package io.trireme.node.policy;

import static io.trireme.node.policy.TestPolicies.app;
import static io.trireme.node.policy.TestPolicies.pod;
import static io.trireme.node.policy.TestPolicies.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.pod.TrafficPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

final class DnsAccessTest {
    private static final InetAddress POD = InetAddress.ofLiteral("10.244.1.2");
    private static final String DENY_ALL = app("a") + ",`policyTypes`:[`Egress`]";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | {}
                    true  | {`ports`:[{`protocol`:`UDP`,`port`:53}]}
                    true  | {`ports`:[{`protocol`:`UDP`}]}
                    true  | {`ports`:[{`port`:`dns-tcp`}]}
                    true  | {`to`:[{`namespaceSelector`:{`matchLabels`:{`role`:`system`}}}],`ports`:[{`port`:53}]}
                    true  | {`to`:[{`namespaceSelector`:{}}]}
                    true  | {`to`:[{`namespaceSelector`:{`matchLabels`:{`kubernetes.io/metadata.name`:`kube-system`}}}]}
                    true  | {`to`:[{`namespaceSelector`:{`matchLabels`:{`role`:`system`}},`podSelector`:{`matchLabels`:{`k8s-app`:`kube-dns`}}}]}
                    true  | {`to`:[{`ipBlock`:{`cidr`:`0.0.0.0/0`,`except`:[`10.0.0.0/8`]}}]}
                    false | {`ports`:[{`port`:443}]}
                    false | {`ports`:[{`protocol`:`SCTP`,`port`:53}]}
                    false | {`to`:[{`podSelector`:{}}]}
                    false | {`to`:[{`podSelector`:{}}],`ports`:[{`port`:1,`endPort`:1024}]}
                    false | {`to`:[{`namespaceSelector`:{`matchLabels`:{`team`:`shop`}}}]}
                    false | {`to`:[{`namespaceSelector`:{},`podSelector`:{`matchLabels`:{`app`:`db`}}}]}
                    false | {`to`:[{`ipBlock`:{`cidr`:`192.0.2.0/24`}}]}
                    """)
    void egressRuleAllowsOutsideNamesIfItWouldAdmitCoreDns(boolean allowed, String rule) {
        var access = access(DENY_ALL, app("a") + ",`egress`:[" + rule + "]");

        assertEquals(allowed, access.allowsOutsideNames(POD));
    }

    @Test
    void denyAllRestrictsOnlyTheSelectedPodAndLinkLocalClients() {
        var access = access(DENY_ALL);

        assertFalse(access.allowsOutsideNames(POD));
        assertFalse(access.allowsOutsideNames(InetAddress.ofLiteral("fe80::1")));
        assertTrue(access.allowsOutsideNames(InetAddress.ofLiteral("10.244.1.3")));
    }

    @Test
    void ingressPoliciesAndThoseOfOtherPodsRestrictNothing() {
        var access = access(app("a"), app("b") + ",`policyTypes`:[`Egress`]");

        assertTrue(access.allowsOutsideNames(POD));
    }

    private static DnsAccess access(String... specs) {
        List<Policy> policies =
                Stream.of(specs)
                        .map(spec -> new Policy(TrafficPolicy.of(policy("p", spec))))
                        .toList();
        return DnsAccess.of(
                InetAddress.ofLiteral("10.96.0.10"),
                List.of(new LocalPod(pod("a", "node1", List.of()), List.of(POD))),
                _ -> policies);
    }

    @Test
    void queryFromTheUnspecifiedAddressStaysInTheCluster() {
        var access =
                new DnsAccess(
                        InetAddress.ofLiteral("fd96::a"), Set.of(InetAddress.ofLiteral("fd44::2")));

        assertFalse(access.allowsOutsideNames(InetAddress.ofLiteral("::")));
    }
}

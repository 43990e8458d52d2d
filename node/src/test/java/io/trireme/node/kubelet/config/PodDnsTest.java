package io.trireme.node.kubelet.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.pod.Scene;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class PodDnsTest {
    private static final KubeletConfig KUBELET =
            new KubeletConfig(
                    Path.of("root"),
                    Path.of("logs"),
                    Optional.of(InetAddress.ofLiteral("10.96.0.10")),
                    "cluster.local",
                    Optional.empty(),
                    Map.of(),
                    List.of(),
                    110,
                    10250,
                    CloudConfig.NONE);
    private static final String NODE =
            "nameserver 192.0.2.53 # office\r\nsearch example.org.\r\noptions ndots:1 edns0\r\n";

    private static String resolvConf(String spec) {
        var config = PodDns.of(Scene.pod(spec), KUBELET, NODE, "").config();
        return config.getServersList()
                + " "
                + config.getSearchesList()
                + " "
                + config.getOptionsList();
    }

    @Test
    void clusterFirstSearchesTheNamespaceThenTheNodesDomains() {
        String expected =
                "[10.96.0.10] [shop.svc.cluster.local, svc.cluster.local, cluster.local, example.org] [ndots:5]";
        assertEquals(expected, resolvConf("{}"));
        assertEquals(
                expected, resolvConf("{'hostNetwork':true,'dnsPolicy':'ClusterFirstWithHostNet'}"));
    }

    @Test
    void defaultPolicyAndHostNetworkUseTheNodesFile() {
        String expected = "[192.0.2.53] [example.org] [ndots:1, edns0]";
        assertEquals(expected, resolvConf("{'dnsPolicy':'Default'}"));
        assertEquals(expected, resolvConf("{'hostNetwork':true}"));
    }

    @Test
    void dnsConfigAddsToThePolicyAndOverridesOptions() {
        String extra =
                "'dnsConfig':{'nameservers':['192.0.2.1'],'searches':['a'],'options':[{'name':'ndots','value':'2'}]}}";
        assertEquals("[192.0.2.1] [a] [ndots:2]", resolvConf("{'dnsPolicy':'None'," + extra));
        assertEquals(
                "[192.0.2.53, 192.0.2.1] [example.org, a] [ndots:2, edns0]",
                resolvConf("{'dnsPolicy':'Default'," + extra));
    }

    @Test
    void fourthNameServerIsDroppedWithAWarning() {
        var dns =
                PodDns.of(
                        Scene.pod(
                                "{'dnsConfig':{'nameservers':['192.0.2.1','192.0.2.2','192.0.2.3']}}"),
                        KUBELET,
                        "",
                        "");
        assertEquals(
                List.of("10.96.0.10", "192.0.2.1", "192.0.2.2"), dns.config().getServersList());
        assertEquals("DNSConfigForming", dns.warnings().getFirst().reason());
    }

    @Test
    void hostsFileHasThePodsNamesAndAliases() {
        Pod pod =
                Scene.pod(
                        "{'hostname':'db-0','subdomain':'db','hostAliases':[{'ip':'192.0.2.9','hostnames':['x','y']}]}");
        String text = HostsFile.of(pod, List.of("10.244.0.5"), "cluster.local");
        assertEquals(
                "10.244.0.5\tdb-0.db.shop.svc.cluster.local\tdb-0\n\n# Entries added by HostAliases.\n192.0.2.9\tx\ty\n",
                text.substring(text.indexOf("10.244")));
    }

    @Test
    void onlyPodsOnTheHostNetworkKeepALoopbackServer() {
        String stub = "nameserver 127.0.0.53";
        String resolved = "nameserver ::1\nnameserver 192.0.2.1";
        String pod = "{'dnsPolicy':'Default'}";

        assertEquals(List.of("192.0.2.1"), servers(pod, stub, resolved));
        assertEquals(List.of("10.96.0.10"), servers(pod, stub, ""));
        assertEquals(List.of("10.96.0.10"), servers(pod, "nameserver 127.0.0.1", resolved));
        assertEquals(List.of("192.0.2.53"), servers(pod, NODE, resolved));
        assertEquals(List.of("127.0.0.53"), servers("{'hostNetwork':true}", stub, resolved));
    }

    private static List<String> servers(String spec, String node, String resolved) {
        return PodDns.of(Scene.pod(spec), KUBELET, node, resolved).config().getServersList();
    }
}

package io.trireme.protection.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class SettingsPlanTest {
    private final PlannedImport old;

    SettingsPlanTest(@TempDir Path directory) {
        old = new PlannedImport(directory);
    }

    @Test
    void k3sArgumentsGiveTheSettings() throws IOException {
        old.observe(
                "",
                "nodes",
                """
                metadata:
                  name: one
                  annotations:
                    k3s.io/node-args: '["server","--cluster-init","--cluster-cidr","10.8.0.0/16","--cluster-domain","a.test","--kube-apiserver-arg","audit-policy-file=/a"]'
                spec: {podCIDRs: [10.8.1.0/24]}
                status: {addresses: [{address: 192.0.2.1}]}\
                """);
        old.observe(
                "networking.k8s.io",
                "servicecidrs",
                "{metadata: {name: kubernetes}, spec: {cidrs: [10.9.0.0/16]}}");
        old.observe(
                "",
                "services",
                "{metadata: {name: kube-dns, namespace: kube-system}, spec: {clusterIP: 10.9.0.53}}");
        old.observe("apps", "daemonsets", "metadata: {name: kube-proxy, namespace: kube-system}");
        var names =
                List.of(
                        "kubernetes",
                        "localhost",
                        "0:0:0:0:0:0:0:1",
                        "one",
                        "192.0.2.1",
                        "10.9.0.1",
                        "api.a.test");

        ImportedSettings found = old.plan(true, names, Map.of());

        assertEquals(
                Map.of(
                        "service-cidr",
                        "10.9.0.0/16",
                        "cluster-cidr",
                        "10.8.0.0/16",
                        "node-cidr-mask-size-ipv4",
                        "24",
                        "pod-network",
                        "vxlan",
                        "service-account-issuer",
                        "https://kubernetes.default.svc.a.test",
                        "api-audiences",
                        "https://kubernetes.default.svc.a.test,k3s"),
                found.server());
        assertEquals(
                List.of(
                        "--cluster-dns=10.9.0.53",
                        "--cluster-domain=a.test",
                        "--disable=proxy,dns"),
                found.agentArguments());
        assertEquals(List.of("api.a.test"), found.apiNames());
        assertEquals(Map.of("one", List.of("one", "192.0.2.1")), found.nodeApiNames());
    }

    @Test
    void pluginOnTopOfK3sFlannelIsNoPodNetwork() throws IOException {
        old.observe(
                "apps",
                "daemonsets",
                "spec: {template: {spec: {volumes: [{hostPath: {path: /etc/cni/net.d}}]}}}");
        var range = Map.of("service-cidr", "10.43.0.0/16");
        assertEquals(List.of(), old.plan(true, List.of(), range).agentArguments());

        old.observe(
                "",
                "nodes",
                """
                metadata: {annotations: {k3s.io/node-args: '["server","--flannel-backend","none"]'}}\
                """);
        assertEquals(
                List.of("--disable=network"), old.plan(true, List.of(), range).agentArguments());
    }

    @Test
    void unknownServiceRangeMustBeGiven() throws IOException {
        old.facts.serviceRanges = List.of();
        var unknown =
                assertThrows(ConfigException.class, () -> old.plan(false, List.of(), Map.of()));
        assertTrue(unknown.getMessage().contains("--set service-cidr=RANGE"));

        var found = old.plan(false, List.of(), Map.of("service-cidr", "10.9.0.0/16"));
        assertEquals("10.9.0.0/16", found.server().get("service-cidr"));
        assertTrue(found.warnings().toString().contains("the tokens' issuer is unknown"));
    }

    @ParameterizedTest
    @CsvSource({
        "host-gw, routes, 0",
        "vxlan, vxlan, 0",
        "wireguard-native, wireguard, 1",
        "ipsec, wireguard, 1"
    })
    void flannelBackendGivesThePodNetwork(String backend, String mode, int lostWithRoutes)
            throws IOException {
        old.k3sNode("one", "server --flannel-backend " + backend);
        assertEquals(mode, old.planK3s().server().get("pod-network"));
        assertEquals(List.of(), old.lost());

        old.plan(true, List.of(), Map.of("pod-network", "routes"));
        assertEquals(lostWithRoutes, old.lost().size());
    }

    @Test
    void serverKeepsTheNamesOfTheNodeThatItTakesOver() throws IOException {
        old.observe(
                "",
                "nodes",
                "{metadata: {name: cp1}, status: {addresses: [{address: 192.0.2.1}, {address: 203.0.113.1}]}}");
        old.configMap(
                "kube-proxy",
                "kubeconfig.conf",
                "clusters: [{cluster: {server: 'https://cp1:6443'}}]");
        var names = List.of("api.test", "cp1", "192.0.2.1", "203.0.113.1");
        ImportedSettings found = old.plan(false, names, Map.of());

        assertEquals(names, found.certificateNames(List.of("renamed", "192.0.2.1"), List.of()));
        assertEquals("cp1", found.server().get("tls-san"));
        var other = List.of("new", "192.0.2.9");
        var stopped =
                assertThrows(ConfigException.class, () -> found.certificateNames(other, List.of()));
        assertTrue(stopped.getMessage().contains("--tls-san cp1"));
        assertEquals(List.of("cp1", "api.test"), found.certificateNames(other, List.of("cp1")));
    }

    @Test
    void onlyAnotherPluginsRangeMayContainTheMachines() throws IOException {
        old.observe("", "nodes", "status: {addresses: [{type: InternalIP, address: 10.42.7.1}]}");
        String overlap = "cluster-cidr 10.42.0.0/16 contains the Node address 10.42.7.1";
        old.planK3s();
        assertEquals(List.of(overlap), old.lost());

        old.k3sNode("one", "server --flannel-backend none");
        old.planK3s();
        assertEquals(List.of(), old.lost());
        old.assertWarns(overlap);
    }

    @Test
    void ciliumKeepsItsWorkAndItsPodsCanBeCalled() throws IOException {
        old.k3sNode("one", "server --flannel-backend none --disable-kube-proxy");
        old.observe(
                "apps",
                "daemonsets",
                "{metadata: {name: cilium}, spec: {template: {spec: {containers: [{env: [{name: KUBERNETES_SERVICE_PORT, value: '6444'}]}]}}}}");
        old.assertWarns("cilium calls the API on port 6444");
        old.observe("", "pods", "status: {podIPs: [{ip: 10.0.1.5}, {ip: 169.254.0.1}]}");

        ImportedSettings found = old.planK3s();
        assertEquals(List.of("--disable=network,proxy"), found.agentArguments());
        assertEquals(List.of("10.0.0.0/8"), found.destinations());
        old.assertWarns("k3s-killall.sh");

        old.plan(true, List.of(), Map.of("allowed-destinations", "192.168.0.0/16"));
        old.assertWarns("10.0.0.0/8 are outside allowed-destinations");
    }

    @Test
    void inTreeVolumesAreALoss() {
        old.observe(
                "",
                "persistentvolumes",
                "{metadata: {name: disk}, spec: {awsElasticBlockStore: {volumeID: a}}}");
        old.observe("", "persistentvolumes", "{metadata: {name: share}, spec: {nfs: {path: /}}}");
        old.observe(
                "apps",
                "statefulsets",
                "{metadata: {name: db}, spec: {template: {spec: {volumes: [{iscsi: {lun: 0}}]}}}}");
        old.observe(
                "storage.k8s.io",
                "storageclasses",
                "{metadata: {name: gp2}, provisioner: kubernetes.io/aws-ebs}");
        old.observe(
                "storage.k8s.io",
                "storageclasses",
                "{metadata: {name: local}, provisioner: kubernetes.io/no-provisioner}");
        assertEquals(List.of("disk", "db", "gp2"), old.lost());
    }

    @Test
    void encryptionIsRefusedWhereAnotherPluginCarriesTheTraffic() {
        old.k3sNode("one", "server --flannel-backend none");

        var refused =
                assertThrows(
                        ConfigException.class,
                        () -> old.plan(true, List.of(), Map.of("pod-network", "wireguard")));

        assertTrue(refused.getMessage().contains("keeps its own CNI plugin"), refused::getMessage);
    }
}

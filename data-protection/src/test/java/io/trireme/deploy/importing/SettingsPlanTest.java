package io.trireme.deploy.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.YamlTrees;
import io.trireme.deploy.config.ConfigException;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;

final class SettingsPlanTest {
    private final ClusterFacts facts = new ClusterFacts();

    private void observe(String group, String plural, String yaml) {
        var tree = (ObjectNode) YamlTrees.parse(yaml.getBytes(UTF_8)).value();
        facts.observe(new ImportedObject(new GroupResource(group, plural), tree, List.of()));
    }

    @Test
    void k3sArgumentsGiveTheSettings() {
        observe(
                "",
                "nodes",
                """
                metadata:
                  name: one
                  annotations:
                    k3s.io/node-args: '["server","--cluster-init","--cluster-cidr","10.8.0.0/16","--cluster-domain","a.test","--kube-apiserver-arg","audit-policy-file=/a"]'
                spec: {podCIDRs: [10.8.1.0/24]}
                status: {addresses: [{address: 192.0.2.1}]}""");
        observe(
                "networking.k8s.io",
                "servicecidrs",
                "{metadata: {name: kubernetes}, spec: {cidrs: [10.9.0.0/16]}}");
        observe(
                "",
                "services",
                "{metadata: {name: kube-dns, namespace: kube-system}, spec: {clusterIP: 10.9.0.53}}");
        observe("apps", "daemonsets", "metadata: {name: kube-proxy, namespace: kube-system}");
        var names =
                List.of(
                        "kubernetes",
                        "localhost",
                        "0:0:0:0:0:0:0:1",
                        "one",
                        "192.0.2.1",
                        "10.9.0.1",
                        "api.a.test");

        ImportedSettings found = SettingsPlan.plan(facts, true, names, Map.of());

        assertEquals(
                Map.of(
                        "service-cidr", "10.9.0.0/16",
                        "cluster-cidr", "10.8.0.0/16",
                        "node-cidr-mask-size-ipv4", "24",
                        "service-account-issuer", "https://kubernetes.default.svc.a.test",
                        "api-audiences", "https://kubernetes.default.svc.a.test,k3s"),
                found.server());
        assertEquals(
                List.of(
                        "--cluster-dns=10.9.0.53",
                        "--cluster-domain=a.test",
                        "--disable=proxy,dns"),
                found.agentArguments());
        assertEquals(List.of("api.a.test"), found.apiNames());
        assertTrue(found.warnings().contains("the old --audit-policy-file is not carried over"));
    }

    @Test
    void pluginOnTopOfK3sFlannelIsNoPodNetwork() {
        observe(
                "apps",
                "daemonsets",
                "spec: {template: {spec: {volumes: [{hostPath: {path: /etc/cni/net.d}}]}}}");
        var range = Map.of("service-cidr", "10.43.0.0/16");
        assertEquals(List.of(), SettingsPlan.plan(facts, true, List.of(), range).agentArguments());

        observe(
                "",
                "nodes",
                """
                metadata: {annotations: {k3s.io/node-args: '["server","--flannel-backend","none"]'}}""");
        assertEquals(
                List.of("--disable=network"),
                SettingsPlan.plan(facts, true, List.of(), range).agentArguments());
    }

    @Test
    void unknownServiceRangeMustBeGiven() {
        var unknown =
                assertThrows(
                        ConfigException.class,
                        () -> SettingsPlan.plan(facts, false, List.of(), Map.of()));
        assertTrue(unknown.getMessage().contains("--set service-cidr=RANGE"));

        var found =
                SettingsPlan.plan(facts, false, List.of(), Map.of("service-cidr", "10.9.0.0/16"));
        assertEquals("10.9.0.0/16", found.server().get("service-cidr"));
        assertTrue(found.warnings().toString().contains("the tokens' issuer is unknown"));
    }
}

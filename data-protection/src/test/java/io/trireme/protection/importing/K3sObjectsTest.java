package io.trireme.protection.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.protection.encryption.ImportCodec;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

final class K3sObjectsTest {
    private static final String SERVICE_LB =
            "{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: svclb, namespace: a, labels: {svccontroller.k3s.cattle.io/svcname: traefik, svccontroller.k3s.cattle.io/svcnamespace: a}}}";

    private final List<KeyValue> stored = new ArrayList<>();
    private final Conversion conversion;

    K3sObjectsTest() throws IOException {
        conversion =
                new Conversion(
                        new ImportCodec(Optional.empty(), EncryptionKey.generate()), stored::add);
    }

    private void add(String key, String yaml) {
        var value = Bytes.utf8(YamlTrees.parse(yaml.getBytes(UTF_8)).value().toString());
        conversion.add(
                new KeyValue(
                        Bytes.utf8("/registry/" + key),
                        value,
                        new Revision(2),
                        new Revision(2),
                        1,
                        LeaseId.NONE));
    }

    @Test
    void onlyServicesOfServiceLbLoseTheirFinalizer() {
        for (String name : List.of("traefik", "cloud")) {
            add(
                    "services/specs/a/" + name,
                    "{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: a, finalizers: [service.kubernetes.io/load-balancer-cleanup]}, spec: {type: LoadBalancer}}"
                            .formatted(name));
        }
        add("daemonsets/a/svclb", SERVICE_LB);
        conversion.finish();

        assertEquals(3, stored.size());
        assertEquals(
                List.of("cloud"),
                stored.stream()
                        .filter(one -> one.value().toUtf8().contains("load-balancer-cleanup"))
                        .map(one -> one.key().toUtf8().replaceFirst(".*/", ""))
                        .toList());
    }

    @Test
    void agentsAllowTheSysctlsOfServiceLb(@TempDir Path directory) throws IOException {
        var old = new PlannedImport(directory);
        old.observe("apps", "daemonsets", SERVICE_LB);
        assertEquals(
                List.of(
                        "--allowed-unsafe-sysctls=net.ipv4.ip_forward,net.ipv6.conf.all.forwarding"),
                old.planK3s().agentArguments());
    }

    @Test
    void packagedMetricsServerAndSnapshotRecordsAreSkipped() {
        add(
                "apiregistration.k8s.io/apiservices/v1beta1.metrics.k8s.io",
                """
                apiVersion: apiregistration.k8s.io/v1
                kind: APIService
                metadata:
                  name: v1beta1.metrics.k8s.io
                  annotations:
                    objectset.rio.cattle.io/owner-gvk: k3s.cattle.io/v1, Kind=Addon
                    objectset.rio.cattle.io/owner-name: metrics-apiservice\
                """);
        add(
                "k3s.cattle.io/etcdsnapshotfiles/old",
                "{apiVersion: k3s.cattle.io/v1, kind: ETCDSnapshotFile, metadata: {name: old}}");

        assertEquals(List.of(), stored);
        assertEquals(2, conversion.findings.skipped.groups().size());
    }

    @Test
    void nodesRequireWireGuardFromTheStart() {
        add("minions/a", "{apiVersion: v1, kind: Node, metadata: {name: a}}");

        conversion.storeNodes(PodNetworkMode.WIREGUARD);

        assertEquals(1, stored.size());
        assertTrue(stored.getFirst().value().toUtf8().contains("pod-network\":\"wireguard\""));
    }
}

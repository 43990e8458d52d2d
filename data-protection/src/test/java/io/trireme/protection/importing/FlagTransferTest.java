package io.trireme.protection.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.AdmissionSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class FlagTransferTest {
    private final Path directory;
    private final PlannedImport old;

    FlagTransferTest(@TempDir Path directory) {
        this.directory = directory;
        this.old = new PlannedImport(directory);
    }

    @Test
    void flagIsADefaultOrCarriedOverOrListed() throws IOException {
        old.apiServer(
                "--authorization-mode=Node,RBAC",
                "--audit-log-maxage=30",
                "--unheard-of=secret",
                "--feature-gates=Other=true",
                "--enable-admission-plugins=AlwaysPullImages,PodNodeSelector");
        ImportedSettings found = old.planKubeadm();

        assertEquals("30", found.server().get("audit-log-maxage"));
        assertEquals("AlwaysPullImages", found.server().get("enable-admission-plugins"));
        assertEquals(List.of("PodNodeSelector"), old.lost());
        old.assertWarns("kube-apiserver unheard-of");
        old.assertWarns("kube-apiserver feature-gates");
        assertFalse(found.toString().matches(".*(secret|authorization-mode).*"), found::toString);
    }

    @Test
    void protectiveFlagNeedsConsentOrAReplacement() throws IOException {
        old.k3sNode("one", "server --kube-apiserver-arg audit-policy-file=/a");
        old.planK3s();
        assertEquals(
                List.of(
                        "kube-apiserver audit-policy-file (one) is not carried over; pass --set audit-policy-file=FILE"),
                old.lost());

        old.plan(true, List.of(), Map.of("audit-policy-file", "/b"));
        assertEquals(List.of(), old.lost());
    }

    @Test
    void onlyFlagsOfAllMachinesAreCarriedOver() throws IOException {
        old.k3sNode(
                "one",
                "server --disable-network-policy --kubelet-arg max-pods=250 --kube-apiserver-arg audit-log-maxage=1");
        old.k3sNode("two", "server -t *** --kubelet-arg --max-pods 250");
        old.k3sNode(
                "three", "agent --kubelet-arg --max-pods=250 --kubelet-arg system-reserved=cpu=1");

        assertEquals(
                List.of("--disable=network-policy", "--max-pods=250"),
                old.planK3s().agentArguments());
        old.assertWarns("kubelet system-reserved (three) is not carried over; pass --agent-arg");
        old.assertWarns("audit-log-maxage (one) is not carried over, because the machines differ");
    }

    @Test
    void kubeletConfigurationBecomesTheAgentsFlags() throws IOException {
        old.configMap(
                "kubelet-config",
                "kubelet",
                """
                clusterDNS: [10.9.0.10]
                maxPods: 250
                evictionHard: {memory.available: 1Gi, nodefs.available: 5%}
                imageMinimumGCAge: 0s
                cpuManagerPolicy: static
                seccompDefault: true\
                """);

        assertEquals(
                List.of(
                        "--eviction-hard=memory.available<1Gi,nodefs.available<5%",
                        "--max-pods=250"),
                old.planKubeadm().agentArguments());
        old.assertWarns("kubelet cpuManagerPolicy");
        assertEquals(
                List.of("kubelet seccompDefault (kubelet-config) is not carried over"), old.lost());
    }

    @Test
    void podSecurityIsReadBesideACopiedPkiDirectory() throws IOException {
        old.apiServer("--admission-control-config-file=/etc/kubernetes/admission.yaml");
        old.planKubeadm();
        assertTrue(old.lost().getFirst().contains("there is no file " + directory));

        Files.writeString(
                directory.resolve("admission.yaml"),
                """
                \ufeffapiVersion: apiserver.config.k8s.io/v1\r
                kind: AdmissionConfiguration\r
                plugins: [{name: EventRateLimit, path: none}, {name: PodSecurity, path: pods.yaml}]\
                """);
        Files.writeString(
                directory.resolve("pods.yaml"),
                "{apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, defaults: {enforce: baseline}}");
        old.planKubeadm();
        assertEquals(List.of("EventRateLimit"), old.lost());
        assertTrue(
                Files.readString(directory.resolve(AdmissionSettings.FILE)).contains("baseline"));
    }

    @Test
    void invalidAdmissionFileIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("admission.yaml"), "kind: Other");
        old.apiServer("--admission-control-config-file=/etc/kubernetes/admission.yaml");
        old.planKubeadm();
        assertTrue(old.lost().getFirst().contains(file + ": "), old.lost()::toString);
    }

    @Test
    void kubeadmClusterWithUnknownFlagsNeedsConsent() throws IOException {
        old.configMap(
                "kubeadm-config", "ClusterConfiguration", "networking: {podSubnet: 10.8.0.0/16}");
        assertEquals("10.8.0.0/16", old.planKubeadm().server().get("cluster-cidr"));
        assertTrue(old.lost().getFirst().startsWith("the flags of kube-apiserver"));

        old.apiServer();
        assertEquals(List.of("--disable=network"), old.planKubeadm().agentArguments());
        assertEquals(List.of(), old.lost());
    }
}

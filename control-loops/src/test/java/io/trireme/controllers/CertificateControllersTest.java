package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.certificates.TestRequests.request;
import static io.trireme.controllers.certificates.TestRequests.with;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.nodeclaim.RevokedNodes;
import io.trireme.controllers.certificates.CertificateSigner;
import io.trireme.controllers.certificates.CertificateTerms;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

class CertificateControllersTest {
    private final FakeCluster cluster = new FakeCluster();
    private final ControllerManagerConfig config =
            ControllerManagerConfig.of("a", "PEM")
                    .withKeys(new ClusterKeys(Optional.of(new UsagesSigner()), Optional.empty()));

    /** Its certificates are the usages, for tests to read. */
    private record UsagesSigner() implements CertificateSigner {
        @Override
        public Instant validUntil() {
            return Instant.now().plus(Duration.ofDays(1));
        }

        @Override
        public String sign(byte[] request, CertificateTerms terms) {
            return String.join(",", terms.usages());
        }
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private CertificateSigningRequest stored(String name) {
        return cluster.find(CertificateSigningRequest.class, name).orElseThrow();
    }

    private static List<String> conditions(CertificateSigningRequest request) {
        return request.getStatus().getConditions().stream()
                .map(condition -> condition.getType() + " " + condition.getMessage())
                .toList();
    }

    private static String certificate(CertificateSigningRequest request) {
        return new String(
                Base64.getDecoder().decode(request.getStatus().getCertificate()), US_ASCII);
    }

    @Test
    void kubeletGetsItsClientCertificateAndOthersWaitForPeople() {
        String now = Instant.now().toString();
        cluster.server.add(
                request(
                        "kubelet-client",
                        "kube-apiserver-client-kubelet",
                        "digital signature",
                        "client auth"));
        cluster.server.add(request("kubelet-serving", "kubelet-serving", "server auth"));
        cluster.server.add(
                with(request("user", "kube-apiserver-client", "server auth"), "Approved", now));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> {
                assertEquals(
                        "digital signature,client auth", certificate(stored("kubelet-client")));
                assertEquals(
                        List.of(
                                "Approved Auto approving kubelet client certificate after"
                                        + " SubjectAccessReview."),
                        conditions(stored("kubelet-client")));
                assertEquals(
                        List.of(
                                "Approved null",
                                "Failed invalid usage for client certificate: server auth"),
                        conditions(stored("user")));
            });
            assertEquals(null, stored("kubelet-serving").getStatus());
        }
    }

    @Test
    void deniedRequestIsRemovedAfterAnHour() {
        var denied = request("user", "kube-apiserver-client", "client auth");
        Instant now = Instant.now();
        cluster.server.add(with(denied, "Denied", now.minusSeconds(3601).toString()));
        var fresh = request("kubelet-client", "kube-apiserver-client", "client auth");
        cluster.server.add(with(fresh, "Denied", now.toString()));
        try (var _ = cluster.openManager(config)) {
            eventually(() ->
                    assertTrue(cluster.find(CertificateSigningRequest.class, "user").isEmpty()));
            assertEquals(1, stored("kubelet-client").getStatus().getConditions().size());
        }
    }

    private void addRevokedClaim(String node, Instant validFrom) {
        cluster.server.add(
                new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace(NodeClaim.NAMESPACE)
                        .withName(NodeClaim.configMapName(node))
                        .addToLabels(NodeClaim.LABEL, "true")
                        .endMetadata()
                        .withData(
                                new NodeClaim(validFrom, validFrom.minusSeconds(1), "", "")
                                        .data(node))
                        .build());
    }

    private void addRevokedNodes(String node, String text) {
        cluster.server.add(
                new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace(NodeClaim.NAMESPACE)
                        .withName(RevokedNodes.configMapName(node))
                        .endMetadata()
                        .addToData(RevokedNodes.KEY, text)
                        .build());
    }

    private RevokedNodes revokedNodes(String node) {
        return RevokedNodes.parse(
                cluster.find(ConfigMap.class, RevokedNodes.configMapName(node))
                        .orElseThrow()
                        .getData()
                        .get(RevokedNodes.KEY));
    }

    private List<String> claims() {
        return cluster.server.stored(ConfigMap.class).stream()
                .map(one -> one.getData().get(NodeClaim.NODE_KEY))
                .filter(Objects::nonNull)
                .toList();
    }

    @Test
    void claimsOfDeletedNodesAreCompactedAndStillRevoke() {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Instant deleted = now.minus(Duration.ofDays(1));
        List<String> nodes = IntStream.range(0, 200).mapToObj(i -> "auto-" + i).toList();
        nodes.forEach(node -> addRevokedClaim(node, deleted));
        addRevokedClaim("recent", now);
        addRevokedNodes(
                "auto-0", "expired " + now.minus(Duration.ofDays(400)) + "\nkept " + deleted);

        try (var _ = cluster.openManager(config.compactingNodeClaimsIf(() -> true))) {
            eventually(() -> assertEquals(List.of("recent"), claims()));
        }

        assertTrue(cluster.server.stored(ConfigMap.class).size() <= 65);
        nodes.forEach(node -> assertEquals(deleted, revokedNodes(node).claim(node).validFrom()));
        assertEquals(NodeClaim.NONE, revokedNodes("auto-0").claim("expired"));
        assertEquals(deleted, revokedNodes("auto-0").claim("kept").validFrom());
    }

    @Test
    void claimsStayWhileAnOlderServerMayRun() {
        addRevokedClaim("auto", Instant.now().minus(Duration.ofDays(1)));
        var asked = new AtomicInteger();

        try (var _ =
                cluster.openManager(
                        config.compactingNodeClaimsIf(() -> asked.incrementAndGet() < 0))) {
            eventually(() -> assertTrue(asked.get() > 0));
            cluster.awaitNoWrites();
        }

        assertEquals(List.of("auto"), claims());
    }

    @Test
    void undeletedNodeInheritsTheCompactedRevocation() {
        Instant deleted = Instant.now().minus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);
        addRevokedNodes("auto", "auto " + deleted);
        cluster.server.add(
                new NodeBuilder()
                        .withNewMetadata()
                        .withName("auto")
                        .endMetadata()
                        .withNewSpec()
                        .endSpec()
                        .withNewStatus()
                        .withNewNodeInfo()
                        .withKubeletVersion("v1.36.2+trireme")
                        .endNodeInfo()
                        .endStatus()
                        .build());

        try (var _ = cluster.openManager(config)) {
            eventually(() -> assertEquals(List.of("auto"), claims()));
        }

        var claim = cluster.find(ConfigMap.class, "auto.node-claim").orElseThrow().getData();
        assertEquals(deleted, NodeClaim.parse(claim::get).validFrom());
    }
}

package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.pem.CertificateRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

final class NodeCertificateTest {
    private static CertificateRequest request(NodeCertificate certificate) {
        String base64 = certificate.request(NodeCertificate.generateKey()).getSpec().getRequest();
        var request = CertificateRequest.parse(Base64.getDecoder().decode(base64));
        request.requireSignature();
        return request;
    }

    @Test
    void clientRequestNamesTheNodeAndNoHost() {
        var request = request(NodeCertificate.client("node-1"));
        assertEquals("system:node:node-1", request.commonName());
        assertEquals(List.of("system:nodes"), request.organizations());
        assertEquals(Set.of(), request.alternativeNames());
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.21", "2001:db8::21"})
    void servingRequestHasTheNodesNameAndAddress(String address) {
        String name = "n".repeat(63) + ("." + "d".repeat(60)).repeat(3);
        var request = request(NodeCertificate.serving(name, InetAddress.ofLiteral(address)));
        assertEquals(Optional.of(List.of(name, address)), request.findHosts());
    }

    @Test
    void nodeNamedByItsAddressRequestsNoDnsName() {
        var request =
                request(NodeCertificate.serving("192.0.2.21", InetAddress.ofLiteral("192.0.2.21")));
        assertEquals(Optional.of(List.of("192.0.2.21")), request.findHosts());
    }

    @Test
    void rotationIsSpreadOverSeventyToNinetyPercentOfTheLifetime() {
        var random = new Random(1);
        var seconds =
                Stream.generate(() ->
                                Credential.rotationTime(
                                        Instant.EPOCH, Instant.ofEpochSecond(100), random))
                        .limit(1000)
                        .mapToLong(Instant::getEpochSecond)
                        .summaryStatistics();
        assertEquals(70, seconds.getMin());
        assertEquals(89, seconds.getMax());
    }

    @Test
    void hostNameThatTheNodeDoesNotReportIsNotRequested() {
        var serving = NodeCertificate.serving("n1", InetAddress.ofLiteral("192.0.2.1"));
        var onServer = NodeCertificate.servingOnServer("n1");
        assertEquals(serving, serving.limitedTo(List.of("192.0.2.1", "n1")));
        assertEquals(
                Optional.empty(), serving.limitedTo(List.of("192.0.2.1", "n1.cloud")).dnsName());
        assertEquals(onServer, onServer.limitedTo(List.of("192.0.2.1")));
    }
}

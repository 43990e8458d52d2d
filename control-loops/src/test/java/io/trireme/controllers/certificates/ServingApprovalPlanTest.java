package io.trireme.controllers.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.api.names.IpRange;
import io.trireme.api.pem.CertificateRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

final class ServingApprovalPlanTest {
    private static ServingApprovalPlan planForNodeWith(List<String> addresses) {
        return new ServingApprovalPlan(
                addresses,
                List.of("API.example.org", "192.0.2.11", "2001:db8:0:0:0:0:0:11"),
                List.of(IpRange.find("10.96.0.0/16").orElseThrow()),
                Set.of("web", "web.shop"));
    }

    private static CertificateSigningRequest agentsRequest(String file) {
        var request =
                TestRequests.request(file, "kubelet-serving", "digital signature", "server auth");
        request.getMetadata().setAnnotations(Map.of("trireme.io/auto-approve", "true"));
        request.getSpec().setUsername(RequestedCertificate.of(request).commonName());
        request.getSpec().setGroups(List.of("system:nodes", "system:authenticated"));
        return request;
    }

    @Test
    void requestIsApprovedOnlyIfTheNodeReportsEveryHostInIt() {
        var request = agentsRequest("kubelet-serving");
        var hosts =
                CertificateRequest.parse(RequestedCertificate.pem(request))
                        .findHosts()
                        .orElseThrow();
        assertTrue(ServingApprovalPlan.applies(request));
        assertEquals(Optional.empty(), planForNodeWith(hosts).findObjection(request));
        assertEquals(
                Optional.of(hosts.getLast() + " is not among the Node's addresses"),
                planForNodeWith(hosts.subList(0, hosts.size() - 1)).findObjection(request));
    }

    @ParameterizedTest
    @CsvSource({
        "api.example.org, belongs to an API server",
        "192.0.2.11, belongs to an API server",
        "2001:db8::11, belongs to an API server",
        "other.kubelet.trireme.internal, is reserved for another node",
        "10.96.0.1, is in a Service range",
        "web, is a Service's name",
        "web.shop, is a Service's name",
        "hook.later.svc, is a Service's name",
        "hook.later.svc.cluster.local, is a Service's name"
    })
    void reportingAReservedHostDoesNotMakeItTheNodes(String host, String reason) {
        assertEquals(
                Optional.of(host + " " + reason),
                planForNodeWith(List.of(host)).findObjection(host));
    }

    @Test
    void wildcardIsLeftToTheOperator() {
        assertEquals(
                Optional.of("it has a name that is neither a host name nor an IP address"),
                planForNodeWith(List.of("*.example.org"))
                        .findObjection(agentsRequest("kubelet-serving-wildcard")));
    }

    @Test
    void stockKubeletsRequestIsLeftToTheOperator() {
        var request = agentsRequest("kubelet-serving");
        request.getMetadata().setAnnotations(Map.of());
        assertFalse(ServingApprovalPlan.applies(request));
    }

    @ParameterizedTest
    @CsvSource({
        "system:node:other, system:nodes",
        "system:bootstrap:abcdef, system:bootstrappers",
        ", developers"
    })
    void requestOfAnyoneButTheNodeIsLeftToTheOperator(String user, String group) {
        var request = agentsRequest("kubelet-serving");
        if (user != null) {
            request.getSpec().setUsername(user);
        }
        request.getSpec().setGroups(List.of(group));
        assertFalse(ServingApprovalPlan.applies(request));
    }

    @Test
    void deniedRequestStaysDenied() {
        assertFalse(
                ServingApprovalPlan.applies(
                        TestRequests.with(
                                agentsRequest("kubelet-serving"), "Denied", TestRequests.MADE)));
    }
}

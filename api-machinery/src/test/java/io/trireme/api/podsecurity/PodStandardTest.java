package io.trireme.api.podsecurity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.stream.Collectors;

final class PodStandardTest {
    private static ObjectNode json(String text) {
        return (ObjectNode) Json.parse(text.getBytes(UTF_8));
    }

    private static NamespaceStandards labelled(String labels) {
        return NamespaceStandards.of(
                json("{\"metadata\":{\"labels\":" + labels + "}}"), PodSecurityConfig.DEFAULT);
    }

    private static PodStandard standard(String name) {
        var parts = name.split(":", 2);
        return labelled(
                        """
                        {"pod-security.kubernetes.io/enforce":"%s",
                         "pod-security.kubernetes.io/enforce-version":"%s"}\
                        """
                                .formatted(parts[0], parts[1]))
                .enforce();
    }

    /** The pod has one container, whose security context may be given. */
    private static String violations(String standard, String spec, String context) {
        var pod =
                json(
                        """
                        {"spec":{%s"containers":[{"name":"c","securityContext":%s}]}}\
                        """
                                .formatted(spec == null ? "" : spec + ",", context));
        return standard(standard).violations(pod).stream()
                .map(Violation::toString)
                .collect(Collectors.joining(", "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    privileged:latest | "hostPID":true                      | ''
                    baseline:latest   | "hostPID":true,"hostIPC":true       | host namespaces (hostPID=true, hostIPC=true)
                    baseline:latest   | "volumes":[{"name":"v","nfs":{}}]   | ''
                    baseline:latest   | "volumes":[{"name":"v","hostPath":{}},{"name":"w","hostPath":{}}] | hostPath volumes (volumes "v", "w")
                    baseline:latest   | "securityContext":{"sysctls":[{"name":"net.ipv4.tcp_fin_timeout"}]} | ''
                    baseline:v1.28    | "securityContext":{"sysctls":[{"name":"net.ipv4.tcp_fin_timeout"}]} | forbidden sysctls (net.ipv4.tcp_fin_timeout)
                    baseline:v1.32    | "securityContext":{"sysctls":[{"name":"net.ipv4.tcp_rmem"},{"name":"net.ipv4.tcp_wmem"}]} | ''
                    baseline:v1.31    | "securityContext":{"sysctls":[{"name":"net.ipv4.tcp_rmem"}]} | forbidden sysctls (net.ipv4.tcp_rmem)
                    baseline:latest   | "securityContext":{"seLinuxOptions":{"user":"u","role":"r"}} | seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: user may not be set; role may not be set)
                    baseline:v1.30    | "securityContext":{"seLinuxOptions":{"type":"container_engine_t"}} | seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type "container_engine_t")
                    baseline:latest   | "securityContext":{"seLinuxOptions":{"type":"container_engine_t"}} | ''
                    """)
    void podAsAWholeIsHeldToTheStandard(String standard, String spec, String expected) {
        assertEquals(expected, violations(standard, spec, "{}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    baseline:latest | {"privileged":true}                          | privileged (container "c" must not set securityContext.privileged=true)
                    baseline:latest | {"capabilities":{"add":["KILL","SYS_TIME"]}} | non-default capabilities (container "c" must not include "SYS_TIME" in securityContext.capabilities.add)
                    baseline:latest | {"procMount":"Unmasked"}                     | procMount (container "c" must not set securityContext.procMount to "Unmasked")
                    baseline:latest | {"seccompProfile":{"type":"Unconfined"}}     | seccompProfile (container "c" must not set securityContext.seccompProfile.type to "Unconfined")
                    baseline:v1.18  | {"seccompProfile":{"type":"Unconfined"}}     | ''
                    baseline:latest | {"windowsOptions":{"hostProcess":true}}      | hostProcess (container "c" must not set securityContext.windowsOptions.hostProcess=true)
                    """)
    void containerIsHeldToTheStandard(String standard, String context, String expected) {
        assertEquals(expected, violations(standard, null, context));
    }

    @Test
    void restrictedReplacesWeakerChecksOfBaseline() {
        String context =
                """
                {"allowPrivilegeEscalation":false,"runAsNonRoot":true,
                 "seccompProfile":{"type":"Localhost"},"capabilities":{"drop":["ALL"],"add":["KILL"]}}\
                """;
        String volume =
                "\"volumes\":[{\"name\":\"v\",\"hostPath\":{}},{\"name\":\"i\",\"image\":{}}]";
        assertEquals(
                "unrestricted capabilities (container \"c\" must not include \"KILL\" in"
                        + " securityContext.capabilities.add), restricted volume types (volumes \"v\","
                        + " \"i\" use restricted volume types \"hostPath\", \"unknown\")",
                violations("restricted:latest", volume, context));
    }

    @Test
    void settingsOfThePodCountForItsContainers() {
        String pod =
                """
                "securityContext":{"runAsNonRoot":true,"seccompProfile":{"type":"RuntimeDefault"}}\
                """;
        String context =
                "{\"allowPrivilegeEscalation\":false,\"capabilities\":{\"drop\":[\"ALL\"]}}";
        assertEquals("", violations("restricted:latest", pod, context));
    }

    @Test
    void rootOfAUserNamespaceIsFineSince35() {
        String context =
                """
                {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"runAsUser":0,
                 "seccompProfile":{"type":"RuntimeDefault"}}\
                """;
        assertEquals("", violations("restricted:v1.35", "\"hostUsers\":false", context));
        assertEquals(
                "runAsNonRoot != true (pod or container \"c\" must set"
                        + " securityContext.runAsNonRoot=true), runAsUser=0 (container \"c\" must"
                        + " not set runAsUser=0)",
                violations("restricted:v1.34", "\"hostUsers\":false", context));
    }

    @Test
    void unreadableLabelsEnforceTheStrictestAndWarnOfNothing() {
        var standards =
                labelled(
                        """
                        {"pod-security.kubernetes.io/enforce":"high",
                         "pod-security.kubernetes.io/enforce-version":"1.30",
                         "pod-security.kubernetes.io/warn":"low"}\
                        """);
        assertEquals("restricted:latest", standards.enforce().toString());
        assertEquals("privileged:latest", standards.warn().toString());
        assertEquals(
                List.of(
                        "metadata.labels[pod-security.kubernetes.io/enforce]",
                        "metadata.labels[pod-security.kubernetes.io/enforce-version]",
                        "metadata.labels[pod-security.kubernetes.io/warn]"),
                standards.errors().stream().map(error -> error.field()).toList());
    }

    @Test
    void whatIsEnforcedIsWarnedOfToo() {
        var standards = labelled("{\"pod-security.kubernetes.io/enforce\":\"baseline\"}");
        assertEquals(standards.enforce(), standards.warn());
        assertEquals("privileged:latest", standards.audit().toString());
    }
}

package io.trireme.protection.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.codec.protobuf.Envelope;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.store.Bytes;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/** Values as older releases of Kubernetes wrote them. */
final class StoredValuesTest {
    private static ObjectNode tree(String yaml) {
        return (ObjectNode) YamlTrees.parse(yaml.getBytes(UTF_8)).value();
    }

    /** Encodes with the stored version's own message. */
    private static ObjectNode protobuf(String apiVersion, String message, String fields)
            throws UnreadableException {
        byte[] content =
                ObjectMessage.require("io.k8s.api." + message)
                        .content(tree("metadata: {name: a}\n" + fields));
        String kind = message.substring(message.lastIndexOf('.') + 1);
        return StoredValues.decode(
                        "/registry/any/a",
                        Bytes.wrap(new Envelope(apiVersion, kind, content).seal()))
                .tree();
    }

    private static ImportedObject json(String key, String yaml) throws UnreadableException {
        return StoredValues.decode(key, Bytes.wrap(Json.write(tree(yaml))));
    }

    @Test
    void autoscalerOfV1BecomesV2() throws UnreadableException {
        ObjectNode found =
                protobuf(
                        "autoscaling/v1",
                        "autoscaling.v1.HorizontalPodAutoscaler",
                        "spec: {maxReplicas: 3, targetCPUUtilizationPercentage: 70}");
        assertEquals("autoscaling/v2", found.path("apiVersion").asString());
        assertEquals(70, found.at("/spec/metrics/0/resource/target/averageUtilization").asInt());
    }

    @Test
    void renamedFieldKeepsItsValue() throws UnreadableException {
        ObjectNode found =
                protobuf(
                        "flowcontrol.apiserver.k8s.io/v1beta1",
                        "flowcontrol.v1beta1.PriorityLevelConfiguration",
                        "spec: {type: Limited, limited: {assuredConcurrencyShares: 7}}");
        assertEquals(7, found.at("/spec/limited/nominalConcurrencyShares").asInt());
    }

    @Test
    void emptySelectorOfABetaBudgetStillMatchesNoPod() throws UnreadableException {
        ObjectNode found =
                protobuf(
                        "policy/v1beta1",
                        "policy.v1beta1.PodDisruptionBudget",
                        "spec: {selector: {}}");
        assertEquals("Exists", found.at("/spec/selector/matchExpressions/0/operator").asString());
    }

    @Test
    void versionsWithOtherFieldsAreRejected() {
        var rejected =
                assertThrows(
                        UnreadableException.class,
                        () ->
                                protobuf(
                                        "networking.k8s.io/v1beta1",
                                        "networking.v1beta1.Ingress",
                                        ""));
        assertTrue(
                rejected.getMessage().startsWith("Ingress is stored as networking.k8s.io/v1beta1"));
        rejected =
                assertThrows(
                        UnreadableException.class,
                        () ->
                                protobuf(
                                        "coordination.k8s.io/v1beta1",
                                        "coordination.v1beta1.LeaseCandidate",
                                        ""));
        assertTrue(rejected.getMessage().startsWith("Trireme does not serve LeaseCandidate"));
    }

    @Test
    void oldServiceGetsItsFamily() throws UnreadableException {
        ObjectNode found = protobuf("v1", "core.v1.Service", "spec: {clusterIP: 10.96.0.7}");
        assertEquals("[\"10.96.0.7\"]", found.at("/spec/clusterIPs").toString());
        assertEquals("[\"IPv4\"]", found.at("/spec/ipFamilies").toString());
    }

    @Test
    void revisionGetsTheDefaultsOfItsWorkload() throws UnreadableException {
        String pod = "spec: {containers: [{name: a, image: a}]}";
        ObjectNode set =
                protobuf("apps/v1", "apps.v1.DaemonSet", "spec: {template: {%s}}".formatted(pod));
        ObjectNode revision =
                json(
                                "/registry/controllerrevisions/a",
                                """
                                apiVersion: apps/v1
                                kind: ControllerRevision
                                metadata: {name: a, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet}]}
                                data: {spec: {template: {$patch: replace, %s}}}\
                                """
                                        .formatted(pod))
                        .tree();
        assertEquals("Always", set.at("/spec/template/spec/restartPolicy").asString());
        assertEquals(set.at("/spec/template/spec"), revision.at("/data/spec/template/spec"));
        assertEquals("replace", revision.at("/data/spec/template/$patch").asString());
    }

    @Test
    void betaDefinitionBecomesV1() throws UnreadableException {
        ImportedObject found =
                json(
                        "/registry/apiextensions.k8s.io/customresourcedefinitions/a",
                        """
                        apiVersion: apiextensions.k8s.io/v1beta1
                        kind: CustomResourceDefinition
                        metadata: {name: a}
                        spec:
                          version: v1
                          versions: [{name: v1, served: true, storage: true}, {name: v2, served: true, storage: false}]
                          preserveUnknownFields: false
                          validation: {openAPIV3Schema: {type: object}}
                          additionalPrinterColumns: [{name: Size, type: integer, JSONPath: .size}]
                          conversion: {strategy: Webhook, webhookClientConfig: {service: {name: b}}, conversionReviewVersions: [v1]}\
                        """);
        ObjectNode definition = found.tree();
        assertEquals(List.of(), found.unknownFields());
        assertEquals(
                "object", definition.at("/spec/versions/1/schema/openAPIV3Schema/type").asString());
        assertEquals(
                ".size",
                definition.at("/spec/versions/1/additionalPrinterColumns/0/jsonPath").asString());
        assertEquals(
                "b",
                definition.at("/spec/conversion/webhook/clientConfig/service/name").asString());
        assertFalse(definition.path("spec").has("preserveUnknownFields"));
    }

    @Test
    void objectUnderAnotherKeyIsDamage() {
        var rejected =
                assertThrows(
                        UnreadableException.class,
                        () ->
                                json(
                                        "/registry/example.com/widgets/b",
                                        "{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}}"));
        assertEquals(StoredValues.DAMAGED, rejected.getMessage());
    }
}

package io.trireme.protection.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;
import io.trireme.config.ConfigException;
import io.trireme.store.Bytes;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** etcd's snapshots, and kube-apiserver's values in them. */
final class SnapshotParserFuzzTest implements FuzzSuite {
    /** Objects of the versions that an import converts, by the definition of their message. */
    private static final Map<String, String> OBJECTS =
            Map.of(
                    "io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler",
                    """
                    {"apiVersion":"autoscaling/v1","kind":"HorizontalPodAutoscaler","metadata":{"name":"a",
                     "annotations":{"autoscaling.alpha.kubernetes.io/metrics":
                      "[{\\"type\\":\\"Pods\\",\\"pods\\":{\\"targetAverageValue\\":\\"1\\"}}]"}},
                     "spec":{"maxReplicas":2,"targetCPUUtilizationPercentage":50}}\
                    """,
                    "io.k8s.api.policy.v1.PodDisruptionBudget",
                    """
                    {"apiVersion":"policy/v1beta1","kind":"PodDisruptionBudget","metadata":{"name":"a"},
                     "spec":{"minAvailable":"5%","selector":{}}}\
                    """,
                    "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1beta1.CustomResourceDefinition",
                    """
                    {"apiVersion":"apiextensions.k8s.io/v1beta1","kind":"CustomResourceDefinition",
                     "metadata":{"name":"a"},"spec":{"version":"v1","conversion":{"strategy":"None"},
                     "validation":{"openAPIV3Schema":{"items":{"default":[1],"maximum":2},
                      "additionalProperties":true,"dependencies":{"a":["b"]}}}}}\
                    """);

    @Override
    public List<FuzzTarget> targets(Path directory) throws IOException {
        byte[] database = TestSnapshots.database();
        var values = new ArrayList<byte[]>();
        OBJECTS.forEach((definition, text) -> {
            byte[] json = text.getBytes(UTF_8);
            values.add(json);
            values.add(ObjectMessage.require(definition).write((ObjectNode) Json.parse(json)));
        });
        return List.of(
                new FuzzTarget(
                        "etcd-snapshot",
                        List.of(database, TestSnapshots.zip(database)),
                        input -> TestSnapshots.keys(TestSnapshots.withChecksums(input), directory),
                        ConfigException.class::isInstance),
                new FuzzTarget(
                        "etcd-value",
                        values,
                        input ->
                                Json.write(
                                        StoredValues.decode("/registry/things/a", Bytes.wrap(input))
                                                .tree()),
                        UnreadableException.class::isInstance));
    }
}

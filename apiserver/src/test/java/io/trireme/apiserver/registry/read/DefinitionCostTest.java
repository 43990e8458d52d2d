package io.trireme.apiserver.registry.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.definition.CustomDefinition;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the estimate with the heap that definitions in use really take. */
final class DefinitionCostTest {
    private static final int COPIES = 4;
    private static final String STRING = "\"type\":\"string\",\"maxLength\":64";

    static Stream<Named<String>> schemas() {
        String slim = fields(100, fields(10, fields(9, "\"type\":\"string\"")));
        String longRule =
                IntStream.range(0, 40)
                        .mapToObj(i -> "self == '" + i + "'")
                        .collect(Collectors.joining(" || "));
        return Stream.of(
                Named.of("without descriptions", slim),
                Named.of(
                        "with descriptions",
                        fields(
                                400,
                                fields(
                                        10,
                                        STRING
                                                + ",\"description\":\""
                                                + "A field. ".repeat(22)
                                                + "\""))),
                Named.of("with one rule", slim + rule("has(self.f1)")),
                Named.of("with long rules", fields(50, STRING + rule(longRule))));
    }

    @ParameterizedTest
    @MethodSource("schemas")
    void estimateIsNearTheMeasuredHeap(String spec) {
        byte[] json =
                """
                {"metadata":{"name":"things.a.test"},"spec":{"group":"a.test","scope":"Cluster",
                "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":
                {"type":"object","properties":{"spec":{%s}}}}}]},
                "status":{"acceptedNames":{"kind":"Thing","plural":"things"}}}\
                """
                        .formatted(spec)
                        .getBytes(UTF_8);
        var _ = used(json);
        long before = heapBytes();
        var definitions = Stream.generate(() -> used(json)).limit(COPIES).toList();
        long measured = (heapBytes() - before) / COPIES;
        assertEquals(COPIES, definitions.stream().distinct().count());

        int estimate = DefinitionCost.bytes(json);

        assertTrue(
                estimate > measured * 0.8 && estimate < measured * 2.5,
                estimate + " bytes for " + measured);
    }

    private static CustomDefinition used(byte[] json) {
        var definition = CustomDefinition.read(json);
        var object =
                (ObjectNode)
                        JsonMapper.shared()
                                .readTree(
                                        """
                                        {"apiVersion":"a.test/v1","kind":"Thing","metadata":{"name":"a"}}\
                                        """);
        assertEquals(List.of(), definition.versions().getFirst().rules().validateCreate(object));
        return definition;
    }

    private static long heapBytes() {
        var memory = ManagementFactory.getMemoryMXBean();
        // The serial collector compacts fully only every fourth time.
        IntStream.range(0, 4).forEach(_ -> memory.gc());
        return memory.getHeapMemoryUsage().getUsed();
    }

    private static String fields(int count, String each) {
        return IntStream.range(0, count)
                .mapToObj(i -> "\"f" + i + "\":{" + each + "}")
                .collect(Collectors.joining(",", "\"type\":\"object\",\"properties\":{", "}"));
    }

    private static String rule(String rule) {
        return ",\"x-kubernetes-validations\":[{\"rule\":\"" + rule + "\"}]";
    }
}

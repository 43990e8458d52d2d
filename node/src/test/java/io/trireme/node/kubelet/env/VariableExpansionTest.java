package io.trireme.node.kubelet.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

final class VariableExpansionTest {
    @ParameterizedTest
    @CsvSource({
        "$(A), a",
        "x$(A)y$(A), xaya",
        "$(B), $(A)",
        "$(none), $(none)",
        "$$(A), $(A)",
        "$$$(A), $a",
        "$$$$, $$",
        "$A, $A",
        "$, $",
        "$(A, $(A",
        "$(A$$, $(A$",
        "$(), $()",
        "$(A$(A)), $(A$(A))",
        "-$(E)-, --"
    })
    void expandsAsKubernetesDoes(String text, String expected) {
        assertEquals(
                expected, VariableExpansion.expand(text, Map.of("A", "a", "B", "$(A)", "E", "")));
    }
}

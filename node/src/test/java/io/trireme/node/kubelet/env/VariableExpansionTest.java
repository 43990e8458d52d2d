package io.trireme.node.kubelet.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collections;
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

    @Test
    void resultsThatNoProcessCouldTakeAreRejected() {
        var variables = Map.of("M", "x".repeat(1 << 20));

        assertEquals(6 << 20, VariableExpansion.expand("$(M)".repeat(6), variables).length());
        assertThrows(
                ContainerConfigException.class,
                () -> VariableExpansion.expand("$(M)".repeat(7), variables));
        assertThrows(
                ContainerConfigException.class,
                () -> VariableExpansion.expandAll(Collections.nCopies(7, "$(M)"), variables));
    }
}

package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BootstrapTokenTest {
    @Test
    void fileWithByteOrderMarkAndLineEndIsRead() {
        var token = BootstrapToken.parse("abcdef.0123456789abcdef\r\n");
        assertEquals("abcdef.0123456789abcdef", token.text());
        assertEquals("abcdef.****************", token.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "abcdef", "ABCDEF.0123456789abcdef", "abcdef.0123456789abcdef.x"})
    void malformedTokenIsRejectedWithoutShowingIt(String text) {
        var failure = assertThrows(AgentConfigException.class, () -> BootstrapToken.parse(text));
        assertFalse(failure.getMessage().contains("0123456789"));
    }
}

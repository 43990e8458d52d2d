package io.trireme.node.kubelet.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.FileKeySelector;
import io.fabric8.kubernetes.api.model.Pod;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvFileTest {
    private static String value(String file, boolean optional) {
        var selector = new FileKeySelector("K", optional, "env", "v");
        try {
            return EnvFile.findValue(new Pod(), selector, (_, _, _, _) -> file.getBytes(UTF_8))
                    .orElse("unset");
        } catch (ContainerConfigException e) {
            return e.getMessage();
        }
    }

    @Test
    void firstQuotedValueIsTakenLiterally() {
        assertEquals(
                "$A \"b\"\n#c",
                value(
                        "\uFEFF# K='0'\r\n\r\nA='\nK=1'\n  K='$A \"b\"\r\n#c' # comment\nK='2'",
                        false));
    }

    @Test
    void missingKeyFailsUnlessItIsOptional() {
        assertEquals(
                "environment variable key \"K\" not found in file \"env\"",
                value("A='1'\nK= 'x'\n", false));
        assertEquals("unset", value("K=''", true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"K=1", "K ='1'", "K='1", "K='1'x", "K"})
    void malformedLineIsNamedWithoutItsContent(String line) {
        assertEquals(
                "couldn't parse env file \"env\": line 2 is not KEY='VALUE'",
                value("A='1'\n" + line, true));
    }
}

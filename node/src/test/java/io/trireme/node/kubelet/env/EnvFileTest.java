package io.trireme.node.kubelet.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.FileKeySelector;
import io.fabric8.kubernetes.api.model.Pod;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;

final class EnvFileTest {
    private static String value(String file, boolean optional) {
        return value(file.getBytes(UTF_8), optional);
    }

    private static String value(byte[] file, boolean optional) {
        var selector = new FileKeySelector("K", optional, "env", "v");
        try {
            return EnvFile.findValue(
                            new Pod(),
                            selector,
                            (_, _, _, max) -> Arrays.copyOf(file, Math.min(max, file.length)))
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

    @Test
    void bytesThatAreNotUtf8AffectOnlyTheirOwnValue() {
        assertEquals("1", value("# café\nA='é\0'\nK='1'".getBytes(ISO_8859_1), false));
        assertEquals("caf\uFFFD", value("K='café'".getBytes(ISO_8859_1), false));
        assertEquals("café", value("K='café'", false));
    }

    @Test
    void namesMayHaveSpacesAndTheLastLineMayEndInACarriageReturn() {
        assertEquals("2", value("export K='1'\nK='2'\r", false));
    }

    @Test
    void largeFileIsReadUpToTheKey() {
        String filler = "A='1'\n".repeat(200_000);
        assertEquals("1", value("K='1'\n" + filler, false));
        assertEquals(
                "couldn't parse env file \"env\": the key is not within its first 1 MiB",
                value(filler + "K='1'\n", true));
    }
}

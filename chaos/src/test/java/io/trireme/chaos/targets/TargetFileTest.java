package io.trireme.chaos.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.targets.TargetFile.Machine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class TargetFileTest {
    @TempDir private Path directory;

    private TargetFile read(String text) throws IOException {
        Files.writeString(directory.resolve("k"), "");
        return TargetFile.read(Files.writeString(directory.resolve("target.yaml"), text));
    }

    @Test
    void machinesInheritAndOverrideCommandsInAFileSavedOnWindows() throws IOException {
        String text =
                """
                kubeconfig: k
                timeout: 30s
                commands:
                  kill: |
                    one
                    two
                  start: shared
                machines:
                - name: a
                - {name: b, host: b.test, node: m, api: "https://b.test:6443", commands: {start: own}}
                """;

        TargetFile file = read("\ufeff" + text.replace("\n", "\r\n"));

        assertEquals(directory.resolve("k"), file.kubeconfig());
        assertEquals(Duration.ofSeconds(30), file.timeout());
        assertEquals(
                List.of(
                        new Machine(
                                "a",
                                "a",
                                Optional.empty(),
                                "a",
                                Map.of(Action.KILL, "one\ntwo\n", Action.START, "shared")),
                        new Machine(
                                "b",
                                "b.test",
                                Optional.of(URI.create("https://b.test:6443")),
                                "m",
                                Map.of(Action.KILL, "one\ntwo\n", Action.START, "own"))),
                file.machines());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    '' | kubeconfig: Required value
                    [a] | the file: Invalid value: must be an object
                    'a: [' | yaml: line
                    {machines: [{name: a}]} | kubeconfig: Required value
                    {kubeconfig: absent, machines: [{name: a}]} | kubeconfig: there is no file
                    {kubeconfig: k, kubeconfig: k} | already set
                    {kubeconfig: k, machine: []} | unknown field "machine"; the fields are kubeconfig,
                    {kubeconfig: k, machines: []} | machines: must be a list
                    {kubeconfig: k, machines: [a]} | machines[0]: Invalid value: must be an object
                    {kubeconfig: k, machines: [{host: a}]} | machines[0].name: Required value
                    {kubeconfig: k, machines: [{name: a}, {name: a}]} | machines has a twice
                    {kubeconfig: k, machines: [{name: a, api: "https://u:hunter2@a"}]} | machines[0].api must have the form
                    {kubeconfig: k, machines: [{name: a, commands: {kil: x}}]} | unknown field "machines[0].commands.kil"
                    {kubeconfig: k, machines: [{name: a}], commands: {kill: x}} | a has the command kill but not start
                    {kubeconfig: k, machines: [{name: a}], commands: {partition: x}} | partition but not heal
                    {kubeconfig: k, machines: [{name: a}], commands: {start: " "}} | commands.start: must not be blank
                    {kubeconfig: k, machines: [{name: a}], commands: {start: [hunter2]}} | commands.start: Invalid value: must be a string
                    {kubeconfig: k, machines: [{name: a}], timeout: 30} | timeout must be a duration such as 30s
                    {kubeconfig: k, machines: [{name: a}], timeout: 0s} | timeout must be a duration
                    {kubeconfig: k, machines: [{name: a}], encryption-key: absent} | encryption-key: there is no file
                    """)
    void mistakeIsNamedWithItsFileAndKey(String text, String expected) {
        String message = assertThrows(TargetFileException.class, () -> read(text)).getMessage();

        assertTrue(message.startsWith(directory.resolve("target.yaml") + ": "), message);
        assertTrue(message.contains(expected), message);
        assertFalse(message.contains("hunter2"), message);
    }
}

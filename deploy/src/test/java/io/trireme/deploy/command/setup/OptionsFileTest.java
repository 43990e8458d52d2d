package io.trireme.deploy.command.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

final class OptionsFileTest {
    private static final String OPTIONS =
            """
            name: 010
            ha: true
            no-agent: false
            timeout: 1m
            addon: [a.yaml]
            agent-arg: [--max-pods=50]
            set:
              api-audiences: [a, b]
              backup-interval: 1h
            """;

    @TempDir Path directory;

    @Test
    void keysAreOptionsAlsoInAFileFromWindows() throws Exception {
        CommandSpec init = parse(("\uFEFF" + OPTIONS.replace("\n", "\r\n")).getBytes(UTF_16LE));
        assertEquals("010", value(init, "--name"));
        assertEquals(true, value(init, "--ha"));
        assertEquals(false, value(init, "--no-agent"));
        assertEquals(List.of("--max-pods=50"), value(init, "--agent-arg"));
        assertEquals(Map.of("api-audiences", "a,b", "backup-interval", "1h"), value(init, "--set"));
    }

    @Test
    void commandLineOverridesValuesAndAddsToLists() throws Exception {
        CommandSpec init =
                parse(
                        OPTIONS.getBytes(UTF_8),
                        "--ha",
                        "--name=b",
                        "--addon=b.yaml",
                        "--set=backup-interval=0");
        assertEquals("b", value(init, "--name"));
        assertEquals(true, value(init, "--ha"));
        assertEquals(List.of(Path.of("a.yaml"), Path.of("b.yaml")), value(init, "--addon"));
        assertEquals(Map.of("api-audiences", "a,b", "backup-interval", "0"), value(init, "--set"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    '# nothing'         | it has no options
                    nmae: a             | line 1: "nmae" is not an option of `trireme init`
                    options: other.yaml | "options" is not an option
                    secrets-file:       | secrets-file must have one value
                    name: [a, b]        | name must have one value
                    ha: maybe           | ha must be true or false
                    timeout: soon       | is not a positive duration
                    {name: a, name: b}  | already set
                    name: [a            | line 1
                    - name              | not a mapping
                    """)
    void wrongFileIsRejectedWithItsCause(String text, String cause) {
        var thrown = assertThrows(ConfigException.class, () -> parse(text.getBytes(UTF_8)));
        assertTrue(thrown.getMessage().contains("options.yaml: "), thrown::getMessage);
        assertTrue(thrown.getMessage().contains(cause), thrown::getMessage);
    }

    private CommandSpec parse(byte[] content, String... more) throws IOException {
        Path file = Files.write(directory.resolve("options.yaml"), content);
        var root =
                new CommandLine(CommandSpec.create().name("trireme"))
                        .addSubcommand(new InitCommand());
        CommandSpec init =
                root.parseArgs(
                                Stream.concat(
                                                Stream.of("init", "--options=" + file),
                                                Stream.of(more))
                                        .toArray(String[]::new))
                        .subcommand()
                        .commandSpec();
        ((OptionsFile) init.mixins().get("file").userObject()).apply();
        return init;
    }

    private static Object value(CommandSpec command, String flag) {
        return command.findOption(flag).getValue();
    }
}

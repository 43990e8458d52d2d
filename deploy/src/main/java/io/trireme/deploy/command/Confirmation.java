package io.trireme.deploy.command;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import java.io.Console;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The question that {@code --yes} answers. */
final class Confirmation {
    private Confirmation() {}

    /**
     * @throws ParameterException if there is no terminal
     */
    static boolean ask(CommandLine command, String question) {
        Console terminal =
                Optional.ofNullable(System.console())
                        .filter(Console::isTerminal)
                        .orElseThrow(
                                () ->
                                        new ParameterException(
                                                command,
                                                "there is no terminal to confirm this on; pass --yes"));
        String reply = terminal.readLine("%s [y/N] ", question);
        return reply != null
                && List.of("y", "yes").contains(reply.strip().toLowerCase(Locale.ROOT));
    }
}

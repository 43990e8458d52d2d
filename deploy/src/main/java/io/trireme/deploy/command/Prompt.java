package io.trireme.deploy.command;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.Console;
import java.io.IOException;
import java.util.Optional;

/** The option {@code --yes} and the question that it answers, which must name the cluster. */
public final class Prompt {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask for confirmation")
    private boolean yes;

    /** Present if both standard input and standard output are a terminal. */
    static Optional<Console> findTerminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }

    boolean canConfirm() {
        return yes || findTerminal().isPresent();
    }

    /** Like {@link #confirm}, but without a terminal it demands {@code --yes}. */
    public void require(String question) throws IOException {
        if (!canConfirm()) {
            throw new ParameterException(
                    spec.commandLine(), "there is no terminal to confirm this on; pass --yes");
        }
        confirm(question);
    }

    /**
     * Asks only on a terminal, so that a script needs no {@code --yes}.
     *
     * @throws IOException if the operator declines
     */
    public void confirm(String question) throws IOException {
        Optional<Console> terminal = yes ? Optional.empty() : findTerminal();
        if (terminal.isPresent()) {
            spec.commandLine().getOut().flush();
            String reply = terminal.get().readLine("%s [y/N] ", question);
            if (reply == null || !reply.strip().matches("(?i)y|yes")) {
                throw new IOException("not confirmed; nothing was changed");
            }
        }
    }
}

package io.trireme.deploy;

import java.util.List;

/**
 * The program that {@code build/train} runs for {@code up}. An AOT cache records a single JVM, so
 * this one goes on with the commands that should start fast too.
 */
public final class CommandTraining {
    private CommandTraining() {}

    /** Takes the arguments of {@code up}, with {@code --dir}, and exits with its code. */
    public static void main(String[] up) {
        int code = execute(up);
        if (code == 0) {
            String directory = up[List.of(up).indexOf("--dir") + 1];
            // Builds every command, and so loads its classes.
            execute("help", "up");
            execute("--help");
            execute("status", "--help");
            execute("status", "--dir", directory);
            execute("status", "--dir", directory, "-o", "json");
        }
        System.exit(code);
    }

    private static int execute(String... arguments) {
        return Trireme.commandLineFor(arguments[0]).execute(arguments);
    }
}

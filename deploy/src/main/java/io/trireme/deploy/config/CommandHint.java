package io.trireme.deploy.config;

/** The commands that messages suggest: {@code ./trireme} in a checkout, {@code trireme} else. */
public final class CommandHint {
    private CommandHint() {}

    /** The command line with these arguments, under the name that the launcher has set. */
    public static String of(String arguments) {
        return System.getProperty("trireme.command", "./trireme") + " " + arguments;
    }
}

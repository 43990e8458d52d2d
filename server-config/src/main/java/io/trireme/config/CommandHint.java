package io.trireme.config;

import java.nio.file.Path;

/** The commands that messages suggest: {@code ./trireme} in a checkout, {@code trireme} else. */
public final class CommandHint {
    private CommandHint() {}

    /** The command line with these arguments, under the name that the launcher has set. */
    public static String of(String arguments) {
        return System.getProperty("trireme.command", "./trireme") + " " + arguments;
    }

    /**
     * A command for the local cluster in this absolute directory. It has {@code --dir} unless that
     * is the default, so that a user who copies it does not start or delete another cluster.
     */
    public static String of(String arguments, Path cluster) {
        String options = options(cluster);
        return of(options.isEmpty() ? arguments : arguments + " " + options);
    }

    /** The options that name the local cluster in this absolute directory; none for the default. */
    public static String options(Path cluster) {
        return cluster.equals(DefaultCluster.directory())
                ? ""
                : "--dir " + ShellText.quoted(cluster.toString());
    }
}

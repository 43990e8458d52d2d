package io.trireme.deploy.manual;

import picocli.CommandLine.Model.CommandSpec;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The examples in the help. Each is a paragraph of {@code examples.txt}: a comment and a command.
 */
public final class Examples {
    private Examples() {}

    public static List<String> all() {
        return List.of(Overview.resource("examples.txt").strip().split("\n\n"));
    }

    /** The examples of a command and of the commands below it; empty if there are none. */
    public static String of(CommandSpec command) {
        var call = Pattern.compile("(?m)^(sudo )?" + command.qualifiedName() + "( |$)");
        return all().stream().filter(call.asPredicate()).collect(Collectors.joining("\n\n"));
    }
}

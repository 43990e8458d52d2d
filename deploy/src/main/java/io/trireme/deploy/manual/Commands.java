package io.trireme.deploy.manual;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.List;
import java.util.stream.Stream;

/** The commands and options that help shows. */
public final class Commands {
    private Commands() {}

    /** A command, followed by all commands below it. */
    public static Stream<CommandSpec> tree(CommandSpec command) {
        return Stream.concat(
                Stream.of(command), children(command).stream().flatMap(Commands::tree));
    }

    /** The commands of a group, each followed by all commands below it. */
    public static Stream<CommandSpec> in(Overview.Group group, CommandSpec root) {
        return group.commands().stream()
                .flatMap(name -> tree(root.subcommands().get(name).getCommandSpec()));
    }

    public static List<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden())
                .distinct()
                .toList();
    }

    public static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream().filter(option -> !option.hidden()).toList();
    }

    /** The lines of a description as one line. */
    static String text(String[] description) {
        return String.join(" ", description)
                .replace("%n", " ")
                .replace("%%", "%")
                .replaceAll("\\s+", " ")
                .strip();
    }
}

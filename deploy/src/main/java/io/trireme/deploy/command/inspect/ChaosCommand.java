package io.trireme.deploy.command.inspect;

import io.trireme.chaos.levels.Scenarios;
import io.trireme.deploy.command.ReportFormat;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.util.Map;
import java.util.OptionalInt;

/** The parent of the {@code chaos} commands. */
@Command(
        name = "chaos",
        description =
                "Causes faults under load, and reports a cluster's level of high availability.",
        subcommands = {ChaosRunCommand.class, ChaosLifeCommand.class},
        mixinStandardHelpOptions = true)
public final class ChaosCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "list",
            description = "Lists the scenarios, and the level that each proves.",
            mixinStandardHelpOptions = true)
    void list(@Mixin ReportFormat output) {
        record Row(String name, OptionalInt level, String description) {}
        var rows =
                Scenarios.all().stream()
                        .map(one -> new Row(one.name(), one.level(), one.description()))
                        .toList();
        String format = "%-20s %-6s %s%n";
        var table = new StringBuilder(format.formatted("SCENARIO", "LEVEL", "DESCRIPTION"));
        for (Row row : rows) {
            String level = row.level().isPresent() ? Integer.toString(row.level().getAsInt()) : "-";
            table.append(format.formatted(row.name(), level, row.description()));
        }
        output.print(spec.commandLine().getOut(), Map.of("scenarios", rows), table.toString());
    }
}

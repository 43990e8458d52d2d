package io.trireme.deploy.command;

import io.trireme.chaos.levels.Scenarios;
import io.trireme.chaos.scenario.Scenario;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The parent of {@code chaos list} and {@code chaos run}. */
@Command(
        name = "chaos",
        description =
                "Causes faults under load, and reports a cluster's level of high availability.",
        subcommands = ChaosRunCommand.class,
        mixinStandardHelpOptions = true)
public final class ChaosCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "list",
            description = "Lists the scenarios, and the level that each proves.",
            mixinStandardHelpOptions = true)
    void list() {
        var out = spec.commandLine().getOut();
        String format = "%-20s %-6s %s%n";
        out.printf(format, "SCENARIO", "LEVEL", "DESCRIPTION");
        for (Scenario scenario : Scenarios.all()) {
            String level =
                    scenario.level().isPresent()
                            ? Integer.toString(scenario.level().getAsInt())
                            : "-";
            out.printf(format, scenario.name(), level, scenario.description());
        }
        out.flush();
    }
}

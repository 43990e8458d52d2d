package io.trireme.deploy.command;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that end a command before the change that the cluster carries out for it. */
public final class ChangeOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    public boolean dryRun;

    @Option(names = "--no-wait", description = "return once the cluster has accepted the change")
    public boolean noWait;

    public void requireValid() {
        if (noWait && spec.commandLine().getParseResult().hasMatchedOption("--wait")) {
            throw new ParameterException(spec.commandLine(), "pass --wait or --no-wait, not both");
        }
    }
}

package io.trireme.deploy.command;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;

/** A command that only has subcommands. Without one, it prints its help. */
public abstract class CommandGroup implements Runnable {
    @Spec public CommandSpec spec;

    @Override
    public final void run() {
        spec.commandLine().usage(out());
    }

    public final PrintWriter out() {
        return spec.commandLine().getOut();
    }
}

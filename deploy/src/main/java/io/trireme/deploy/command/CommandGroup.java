package io.trireme.deploy.command;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;

/** A command that only has subcommands. Without one, it prints its help. */
abstract class CommandGroup implements Runnable {
    @Spec CommandSpec spec;

    @Override
    public final void run() {
        spec.commandLine().usage(out());
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }
}

package io.trireme.deploy.command;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;

/**
 * The option {@code -o} of a command that explains its steps. With {@code json}, the explanations
 * go to standard error, and standard output gets one object if the command succeeds.
 */
final class JsonReport {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin private ReportFormat output;

    /** A command's work, which fills in its result and returns the exit code. */
    interface Work<E extends Exception> {
        int run(ObjectNode result) throws IOException, E;
    }

    <E extends Exception> int of(Work<E> work) throws IOException, E {
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        if (!output.isJson()) {
            return work.run(result);
        }
        PrintWriter out = spec.commandLine().getOut();
        spec.commandLine().setOut(spec.commandLine().getErr());
        try {
            int code = work.run(result);
            if (code == 0) {
                out.println(result.toPrettyString());
                out.flush();
            }
            return code;
        } finally {
            spec.commandLine().setOut(out);
        }
    }
}

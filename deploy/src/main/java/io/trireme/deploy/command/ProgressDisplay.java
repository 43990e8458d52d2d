package io.trireme.deploy.command;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The output of a command that takes several steps. Progress goes to standard error. Plans and
 * results go to standard output, unless {@code -o json} reserves that for the report.
 */
public final class ProgressDisplay {
    private static final String CYAN = "\033[36m";
    private static final String RESET = "\033[0m";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin private ReportFormat format;
    private List<String> shownDetails = List.of();

    public void progress(String line) {
        print(spec.commandLine().getErr(), line);
    }

    void step(int number, int count, String text) {
        labelled("[%d/%d]".formatted(number, count), text);
    }

    public void step(String subject, String state) {
        labelled("%-18s".formatted(subject), state);
    }

    /** Shows what the current step is waiting for. A detail that persists is shown once. */
    public void details(List<String> details) {
        for (String detail : details) {
            if (!detail.isEmpty() && !shownDetails.contains(detail)) {
                progress(detail.indent(6).stripTrailing());
            }
        }
        shownDetails = details;
    }

    public void result(String line) {
        print(results(), line);
    }

    public PrintWriter results() {
        return format.isJson() ? spec.commandLine().getErr() : spec.commandLine().getOut();
    }

    /** Prints the report if {@code -o json} was given. */
    public void report(Object report) {
        if (format.isJson()) {
            format.print(spec.commandLine().getOut(), report);
        }
    }

    /** Prints either the report or the text, so that no token in them reaches standard error. */
    public void report(Object report, String text) {
        format.print(spec.commandLine().getOut(), report, text);
    }

    public void report(Object report, Consumer<PrintWriter> text) {
        format.print(spec.commandLine().getOut(), report, text);
    }

    /**
     * Prints the result of {@code --dry-run}, and returns the exit code.
     *
     * @param target the cluster, machine or directory that would change
     */
    public int dryRun(String target, List<String> steps) {
        record Report(boolean dryRun, String target, List<String> steps) {}
        result("Plan for " + target + ":");
        steps.forEach(step -> result("  " + step));
        result(steps.isEmpty() ? "Nothing to do." : "Nothing was changed (--dry-run).");
        report(new Report(true, target, steps));
        return 0;
    }

    /** A command's work, which fills in its report and returns the exit code. */
    public interface Work<E extends Exception> {
        int run(ObjectNode report) throws IOException, E;
    }

    /** Sends all that the work prints to {@link #results}, and prints its report if it succeeds. */
    public <E extends Exception> int reporting(Work<E> work) throws IOException, E {
        ObjectNode report = JsonNodeFactory.instance.objectNode();
        PrintWriter out = spec.commandLine().getOut();
        spec.commandLine().setOut(results());
        int code;
        try {
            code = work.run(report);
        } finally {
            spec.commandLine().setOut(out);
        }
        if (code == 0) {
            report(report);
        }
        return code;
    }

    private void labelled(String label, String text) {
        progress((usesColour() ? CYAN + label + RESET : label) + " " + text);
        shownDetails = List.of();
    }

    private static void print(PrintWriter writer, String line) {
        writer.println(line);
        writer.flush();
    }

    /**
     * Java cannot tell whether standard error is a terminal, so compare it with standard output.
     */
    private static boolean usesColour() {
        try {
            return System.getenv().getOrDefault("NO_COLOR", "").isEmpty()
                    && !"dumb".equals(System.getenv("TERM"))
                    && Prompt.findTerminal().isPresent()
                    && Files.isSameFile(Path.of("/dev/fd/1"), Path.of("/dev/fd/2"));
        } catch (IOException _) {
            return false;
        }
    }
}

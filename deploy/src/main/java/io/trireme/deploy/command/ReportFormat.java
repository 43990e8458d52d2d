package io.trireme.deploy.command;

import picocli.CommandLine.Option;

import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.util.function.Consumer;

/** The option {@code -o} of a command that reports something. */
public final class ReportFormat {
    /** The option's values. The first two mean the same. */
    enum Format {
        text,
        table,
        json
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "text (the default; also called table) or json")
    private Format format = Format.text;

    public boolean isJson() {
        return format == Format.json;
    }

    public void print(PrintWriter out, Object report) {
        out.println(
                JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(report));
        out.flush();
    }

    /** Prints the report as JSON, or else the text. */
    public void print(PrintWriter out, Object report, String text) {
        print(out, report, writer -> writer.print(text));
    }

    public void print(PrintWriter out, Object report, Consumer<PrintWriter> text) {
        if (isJson()) {
            print(out, report);
        } else {
            text.accept(out);
            out.flush();
        }
    }
}

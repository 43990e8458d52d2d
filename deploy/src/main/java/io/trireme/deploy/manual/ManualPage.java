package io.trireme.deploy.manual;

import picocli.CommandLine.Model.CommandSpec;

import java.util.Locale;

/** The page trireme(1), in roff. */
public final class ManualPage {
    private static final String HEAD =
            """
            .TH TRIREME 1 "" Trireme "Trireme manual"
            .nh
            .ad l
            .SH NAME
            trireme \\- highly available Kubernetes with its store built in
            .SH SYNOPSIS
            .B trireme
            .I COMMAND
            .RI [ OPTION ...]
            """;

    private static final String TAIL =
            """
            .SH EXIT STATUS
            0 success, 2 wrong usage, 70 damaged data, 75 disk failure, 78 wrong configuration, 1 any other failure.
            .SH FILES
            .TP
            /etc/trireme
            configuration and certificates
            .TP
            /var/lib/trireme, /var/lib/trireme\\-agent
            data of the server and of the agent
            .TP
            \\(ti/.trireme
            the cluster that \\fBtrireme up\\fR creates
            .TP
            /opt/trireme/docs
            the full documentation
            .SH SEE ALSO
            .BR kubectl (1)
            """;

    private ManualPage() {}

    public static String of(CommandSpec root) {
        var page = new StringBuilder(HEAD);
        for (var group : Overview.groups()) {
            page.append(".SH ").append(group.task().toUpperCase(Locale.ROOT)).append('\n');
            Commands.in(group, root).forEach(command -> append(page, command));
        }
        return page.append(TAIL).toString();
    }

    private static void append(StringBuilder page, CommandSpec command) {
        page.append(".SS ").append(escaped(command.qualifiedName())).append('\n');
        page.append(line(command.usageMessage().description()));
        for (var parameter : command.positionalParameters()) {
            page.append(".TP\n\\fI").append(escaped(parameter.paramLabel())).append("\\fR\n");
            page.append(line(parameter.description()));
        }
        for (var option : Commands.options(command)) {
            if (option.usageHelp() || option.versionHelp()) {
                continue;
            }
            page.append(".TP\n\\fB").append(escaped(String.join(", ", option.names())));
            if (option.arity().max() > 0) {
                page.append(" \\fI").append(escaped(option.paramLabel()));
            }
            page.append("\\fR\n").append(line(option.description()));
        }
        if (Commands.children(command).isEmpty()) {
            page.append(".PP\n.EX\n").append(escaped(Examples.of(command))).append("\n.EE\n");
        }
    }

    /** The zero-width prefix keeps a leading dot or apostrophe from being read as a request. */
    private static String line(String[] description) {
        return "\\&" + escaped(Commands.text(description)) + "\n";
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-").replace("…", "...");
    }
}

package io.trireme.config.report;

import com.fasterxml.jackson.annotation.JsonProperty;

import java.util.function.UnaryOperator;

/**
 * A condition that an operator should act on. The components are the fields of a JSON document.
 *
 * @param id the kind of problem, and its heading in docs/runbooks/status.md; a released id never
 *     changes
 * @param command fixes the problem, or shows its cause; empty if none is known, or if the message
 *     offers a choice of several
 * @param machine where to run the command; empty if it works wherever the cluster can be reached
 */
public record Problem(
        String id, Severity severity, String message, String command, String machine) {
    public static final String SERVER_LOG = "sudo journalctl -u trireme-server";

    /** The effect on the cluster's health. */
    public enum Severity {
        /** Something does not work now, so the cluster is not healthy. */
        @JsonProperty("error")
        ERROR,
        /** Everything works, but something is at risk. */
        @JsonProperty("warning")
        WARNING
    }

    public static Problem error(String id, String message, String command) {
        return new Problem(id, Severity.ERROR, message, command, "");
    }

    public static Problem warning(String id, String message, String command) {
        return new Problem(id, Severity.WARNING, message, command, "");
    }

    /** The same problem, with its command to be run on that machine. */
    public Problem on(String name) {
        return new Problem(id, severity, message, command, name);
    }

    /** The same problem with another command, which needs no particular machine. */
    public Problem withCommand(String other) {
        return new Problem(id, severity, message, other, "");
    }

    /** Completes a cluster-wide {@code trireme} command, given its arguments. Others stay. */
    public Problem withHint(UnaryOperator<String> hint) {
        String program = "trireme ";
        return command.startsWith(program)
                ? withCommand(hint.apply(command.substring(program.length())))
                : this;
    }

    /** The same problem in a local cluster, which has one machine and no systemd. */
    public Problem inLocalCluster() {
        if (command.equals(SERVER_LOG)) {
            return withCommand("trireme logs " + machine);
        }
        String plain = command.replaceFirst("^sudo ", "");
        return withCommand(plain.startsWith("systemctl ") ? "trireme up" : plain);
    }

    /** The runbook's path in an installation, with its anchor. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public String runbook() {
        return "docs/runbooks/status.md#" + id;
    }

    /** The message and the command in one line. */
    public String text() {
        return command.isEmpty()
                ? message
                : "%s; run `%s`%s"
                        .formatted(message, command, machine.isEmpty() ? "" : " on " + machine);
    }
}

package io.trireme.operations.status;

import io.trireme.api.text.TerminalText;
import io.trireme.operations.status.ServerStatus.LeaseStatus;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a cluster's status for people: columns padded, ages as kubectl writes them. */
public final class StatusTable {
    private static final String GAP = "   ";

    private StatusTable() {}

    public static String of(ClusterStatus status, Instant now) {
        return of(StatusSummary.of(status), "", now);
    }

    /** The summary, the problems, any {@link RecoveryAdvice}, and the tables. */
    public static String of(StatusSummary diagnosis, String advice, Instant now) {
        return Stream.of(
                        diagnosis.summary() + "\n",
                        diagnosis.problemText(),
                        advice,
                        details(diagnosis.status(), now))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("\n"));
    }

    /** The servers, the leaders and the notes. */
    public static String details(ClusterStatus status, Instant now) {
        var text = new StringBuilder();
        var rows = new ArrayList<List<String>>();
        rows.add(
                List.of(
                        "SERVER", "PID", "API", "READY", "RAFT", "TERM", "APPLIED", "LAG",
                        "VERSION"));
        for (ServerStatus server : status.servers()) {
            var raft = server.raft();
            rows.add(
                    List.of(
                            server.name(),
                            server.pid().map(String::valueOf).orElse("-"),
                            server.apiAddress(),
                            readiness(server, status),
                            raft.map(ServerStatus.Raft::role).orElse(server.state().label()),
                            raft.map(one -> String.valueOf(one.term())).orElse("-"),
                            raft.map(one -> String.valueOf(one.appliedIndex())).orElse("-"),
                            raft.map(one ->
                                            String.valueOf(
                                                    status.member(server.name())
                                                            .path("lag")
                                                            .asLong(one.lag())))
                                    .orElse("-"),
                            server.versions()
                                    .map(one -> String.valueOf(one.server()))
                                    .orElse("-")));
        }
        text.append(table(rows)).append('\n');
        rows.clear();
        rows.add(List.of("LEADER OF", "HOLDER", "SINCE", "TRANSITIONS"));
        status.leaders()
                .forEach((name, lease) ->
                        rows.add(
                                List.of(
                                        name,
                                        holder(lease, now),
                                        lease.leader()
                                                .map(_ -> age(lease.since(), now))
                                                .orElse("-"),
                                        String.valueOf(lease.transitions()))));
        text.append(table(rows));
        notes(status).forEach(note -> text.append('\n').append(note));
        return text.toString().stripTrailing() + "\n";
    }

    /** The processes of a local cluster's real nodes, by pid. */
    public static String ofNodes(List<LocalNodeStatus> nodes) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("NODE", "ADDRESS", "INIT", "CONTAINERD", "AGENT"));
        for (var node : nodes) {
            var row = new ArrayList<>(List.of(node.name(), node.address()));
            for (var pid : List.of(node.init(), node.containerd(), node.agent())) {
                row.add(pid.map(String::valueOf).orElse("down"));
            }
            rows.add(row);
        }
        return table(rows);
    }

    private static String holder(LeaseStatus lease, Instant now) {
        return lease.lapsed()
                ? "- (%s until %s ago)".formatted(lease.holder(), age(lease.renewed(), now))
                : lease.leader().orElse("-");
    }

    private static String age(String time, Instant now) {
        return Times.parse(time).map(since -> Times.age(since, now)).orElse("-");
    }

    /** What the table alone would not say. */
    private static List<String> notes(ClusterStatus status) {
        var notes = new ArrayList<String>();
        status.versions().ifPresent(newest -> notes.add(versionNote(status, newest)));
        status.secretsUnencrypted()
                .filter(_ -> !status.reports("secrets-unencrypted"))
                .ifPresent(reason -> notes.add("Secrets are not encrypted at rest: " + reason));
        status.servers().stream()
                .filter(server ->
                        server.ready()
                                && status.member(server.name()).path("loading").asBoolean(false))
                .forEach(server -> notes.add(StopAdvice.loading(server.name())));
        status.offSite().ifPresent(copy -> notes.add("newest off-site change: " + age(copy)));
        if (status.cluster().at("/operation/active").asBoolean(false)) {
            notes.add(
                    "operation in progress: "
                            + status.cluster().at("/operation/text").asString(""));
        }
        status.nextLevel().ifPresent(notes::add);
        ClusterStatus.text(status.cluster().at("/level/note")).ifPresent(notes::add);
        return notes;
    }

    private static String age(JsonNode copy) {
        if (copy.path("ageSeconds").isNumber()) {
            return Math.round(copy.path("ageSeconds").asDouble()) + " s ago";
        }
        return copy.hasNonNull("last") ? "unknown" : "none";
    }

    private static String readiness(ServerStatus server, ClusterStatus status) {
        if (server.state() == ServerStatus.State.UNKNOWN) {
            return "unknown";
        }
        if (!server.ready()) {
            return "no";
        }
        return status.member(server.name()).hasNonNull("unhealthy") ? "unhealthy" : "yes";
    }

    private static String versionNote(ClusterStatus status, ServerStatus.Versions newest) {
        String note = "cluster version " + newest.cluster();
        List<String> older = status.olderThan(newest.server());
        if (!older.isEmpty()) {
            return note + "; still to upgrade: " + String.join(", ", older);
        }
        return newest.server() > newest.cluster()
                ? note + "; servers can be rolled back until it is raised (trireme upgrade finish)"
                : note;
    }

    /** Rows with their columns padded to equal width. A cell may hold a tenant's text. */
    public static String table(List<List<String>> cells) {
        List<List<String>> rows =
                cells.stream()
                        .map(row -> row.stream().map(TerminalText::printable).toList())
                        .toList();
        int columns = rows.getFirst().size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        var text = new StringBuilder();
        for (List<String> row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append(row.get(i));
                line.repeat(' ', widths[i] - row.get(i).length());
                line.append(GAP);
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}

package io.trireme.deploy.command;

import io.trireme.deploy.encryption.SecretsStatus;
import io.trireme.deploy.status.StatusTable;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** The text of {@code trireme secrets status}. */
final class SecretsText {
    private SecretsText() {}

    static void print(PrintWriter out, SecretsStatus status) {
        out.println(
                status.encrypted()
                        ? "Secrets are encrypted at rest."
                        : "Secrets are NOT encrypted at rest: " + status.reason() + ".");
        if (status.generation() > 0) {
            BackupText.line(out, "rotation", status.generation() + ", " + progress(status));
            BackupText.line(out, "needs", list(status.keys()));
        }
        status.rules()
                .forEach(
                        rule ->
                                BackupText.line(
                                        out, "rule", rule.resource() + ": " + rule.provider()));
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("SERVER", "KEYS", "OLD VALUES"));
        for (var server : status.servers()) {
            String old = server.erased() ? "none" : "on disk";
            rows.add(
                    List.of(
                            server.name(),
                            list(server.keys()),
                            status.generation() > 0 ? old : "-"));
        }
        out.print("\n" + StatusTable.table(rows));
        status.undecryptable()
                .forEach(key -> out.println("Warning: the last rotation could not decrypt " + key));
        status.warnings().forEach(warning -> out.println("Warning: " + warning + "."));
        out.flush();
    }

    private static String progress(SecretsStatus status) {
        return switch (status.progress()) {
            case rewriting -> "rewriting the stored objects";
            case erasing -> "erasing old values; a server that is down does so when it returns";
            case done -> "finished; earlier backups are unchanged";
        };
    }

    private static String list(List<String> ids) {
        return ids.isEmpty() ? "-" : String.join(",", ids);
    }
}

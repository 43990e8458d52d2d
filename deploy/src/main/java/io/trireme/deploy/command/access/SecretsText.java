package io.trireme.deploy.command.access;

import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.deploy.command.backup.BackupText;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.encryption.SecretsStatus;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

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
                .forEach(rule ->
                        BackupText.line(out, "rule", rule.resource() + ": " + rule.provider()));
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

    /** Says which key opens what after a rotation, and what to do next. */
    static void printRecoveryKeys(PrintWriter out, Path pkiDir, UnaryOperator<String> hint)
            throws IOException {
        Path file = RecoveryKey.file(pkiDir);
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("KEY", "OPENS BACKUPS AND CHANGES", "FILE"));
        rows.add(List.of(RecoveryKey.read(file).id(), "from now on", file.toString()));
        for (String id : RecoveryKeys.retiredIds(pkiDir)) {
            Path retired = RecoveryKeys.retiredFile(pkiDir, id);
            rows.add(
                    List.of(
                            id,
                            "until "
                                    + Files.getLastModifiedTime(retired)
                                            .toInstant()
                                            .truncatedTo(ChronoUnit.SECONDS),
                            retired.toString()));
        }
        out.printf(
                """

                %s
                Copy %s to a safe place off this machine now.
                Keep the old key while its backups exist; a restore takes --recovery-key once for each key.
                If someone had the old key and a backup, they have the CA keys and all Secrets. Then run:
                  %s
                  %s
                """,
                StatusTable.table(rows),
                file,
                hint.apply("secrets rotate --new-key --purge-archive"),
                hint.apply("certificates rotate-ca"));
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

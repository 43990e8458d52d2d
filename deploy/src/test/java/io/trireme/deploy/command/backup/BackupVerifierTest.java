package io.trireme.deploy.command.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

final class BackupVerifierTest {
    @TempDir Path archive;
    @TempDir Path work;

    /** The ranges come from the names alone, so the files can be empty. */
    private void add(String kind, long after, long last, int minute) throws Exception {
        Files.createFile(
                archive.resolve(
                        String.format(
                                Locale.ROOT,
                                "%s-%019d-%019d-20260101T00%02d00.000Z.sealed",
                                kind,
                                last,
                                after,
                                minute)));
    }

    @Test
    void gapRunsFromTheLastRestorableChangeToTheNextFullBackup() throws Exception {
        add("full", 10, 10, 0);
        add("changes", 10, 20, 1);
        add("changes", 30, 40, 2);
        add("full", 50, 50, 3);
        var text = new StringWriter();

        new BackupVerifier(RecoveryKeys.of(RecoveryKey.generate()), work, _ -> {})
                .verify(archive.toString(), Optional.empty())
                .print(new PrintWriter(text));

        assertEquals(
                List.of(
                        "gap nothing between 2026-01-01T00:01:00Z and 2026-01-01T00:03:00Z can be restored (revisions 20 and 50)"),
                text.toString()
                        .lines()
                        .map(line -> line.strip().replaceAll(" +", " "))
                        .filter(line -> line.startsWith("gap"))
                        .toList());
    }
}

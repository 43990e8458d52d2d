package io.trireme.deploy.power;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.protection.backup.NewFile;
import io.trireme.store.Revision;
import io.trireme.store.ratis.RestoredMember;
import io.trireme.store.ratis.files.DataFolderException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Power cuts that keep nothing unsynced, so that each missing sync shows every time. */
@Tag("root")
@Isolated("a power cut ends Ratis' threads with exceptions, which Awaitility reports in any test")
final class StoreSyncsIT {
    @TempDir static Path root;

    private final Ledger ledger = new Ledger();

    @Test
    void logAndCheckpointSurvive() throws IOException {
        try (var rack = Rack.mount(root, 1)) {
            writeAroundACheckpointAndCut(rack);

            rack.start(rack.ids());
            ledger.verify(rack);
        }
    }

    /** Shows that the test above depends on each of these syncs. */
    @ParameterizedTest
    @ValueSource(strings = {".*/log_inprogress_.*", ".*/sm/.*/MANIFEST.*", ".*/current/"})
    @Tag("on-request")
    @EnabledIfSystemProperty(named = "power.cuts", matches = "\\d+", disabledReason = "nightly")
    void withoutASyncTheyDoNot(String ignoredSyncs) throws IOException {
        try (var rack = Rack.mount(root, 1)) {
            rack.disk(rack.ids().getFirst()).ignoreSyncs(ignoredSyncs);
            writeAroundACheckpointAndCut(rack);

            assertFalse(startsWithAllWrites(rack));
        }
    }

    private boolean startsWithAllWrites(Rack rack) {
        try {
            rack.start(rack.ids());
        } catch (DataFolderException _) {
            return false;
        }
        return ledger.lost(rack.store(rack.ids().getFirst())).isEmpty();
    }

    private void writeAroundACheckpointAndCut(Rack rack) throws IOException {
        String id = rack.ids().getFirst();
        rack.start(rack.ids());
        ledger.write(rack.store(id));
        rack.erase(id);
        // A restart rolls the log, and no purge follows that would sync the directory by chance.
        rack.stop(rack.ids());
        rack.start(rack.ids());
        ledger.write(rack.store(id));
        cutAll(rack);
    }

    @Test
    void receivedSnapshotSurvives() throws IOException {
        try (var rack = Rack.mount(root, 3)) {
            rack.start(rack.ids());
            ledger.verify(rack);
            String lagging = rack.others(rack.awaitLeader()).getFirst();
            rack.stop(List.of(lagging));
            rack.others(lagging).forEach(rack::erase);
            rack.start(rack.ids());
            ledger.verify(rack);

            cutAll(rack);

            rack.start(rack.ids());
            ledger.verify(rack);
        }
    }

    @Test
    void voteIsDurableBeforeTheTermsFirstEntry() throws IOException {
        try (var rack = Rack.mount(root, 1)) {
            String id = rack.ids().getFirst();
            var cut = rack.disk(id).cutBefore(operation -> operation.path().contains("/log_"));
            rack.startUntil(cut);
            Rack.eventually("an election").until(cut::isDone);

            cutAll(rack);

            try (var files = Files.walk(rack.config(id).dataFolder())) {
                Path vote = files.filter(f -> f.endsWith("raft-meta")).findAny().orElseThrow();
                assertTrue(Files.readAllLines(vote).contains("votedFor=" + id));
            }
        }
    }

    @Test
    void backupAndRestoredMemberSurvive() throws IOException {
        try (var rack = Rack.mount(root, 1)) {
            String id = rack.ids().getFirst();
            Path file = rack.disk(id).directory().resolve("backup");
            rack.start(rack.ids());
            ledger.write(rack.store(id));
            try (var backup = rack.store(id).backup();
                    var target = NewFile.begin(file)) {
                target.write(backup.content()::transferTo);
                target.keep();
            }
            cutAll(rack);
            Files.move(rack.config(id).dataFolder(), file.resolveSibling("old"));
            RestoredMember.make(rack.config(id), file, new Revision(1_000));

            cutAll(rack);

            rack.start(rack.ids());
            assertEquals(List.of(), ledger.lost(rack.store(id)));
            assertEquals(new Revision(1_000), rack.store(id).currentRevision());
        }
    }

    private static void cutAll(Rack rack) throws IOException {
        rack.ids().forEach(id -> rack.disk(id).cut());
        rack.stop(rack.ids());
        for (String id : rack.ids()) {
            rack.disk(id).restoreOnlySynced();
        }
    }
}

package io.trireme.deploy.command.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.protection.archive.ArchiveStatus;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A purge is reported only where it has happened. */
final class ArchivePurgeTest {
    private static final long PURGE = 10;

    private static ArchiveStatus server(
            String off, long purged, boolean uploader, long purgedOffSite, String... former) {
        var offSite =
                new ArchiveStatus.OffSite(
                        uploader,
                        Optional.empty(),
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        purgedOffSite,
                        0,
                        Optional.empty());
        return new ArchiveStatus(
                off,
                "",
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                "",
                purged,
                Optional.of(offSite),
                "",
                List.of(),
                List.of(former));
    }

    @Test
    void offSiteIsPendingWhileNoUploaderResponds() {
        ArchiveStatus follower = server("", PURGE, false, 0);

        assertEquals(List.of("off site"), ArchiveStatus.pendingPurge(Map.of("a", follower), PURGE));
        assertEquals(
                List.of(),
                ArchiveStatus.pendingPurge(
                        Map.of("a", follower, "b", server("", PURGE, true, PURGE)), PURGE));
        assertEquals(
                List.of("b", "off site"),
                ArchiveStatus.pendingPurge(
                        Map.of("a", follower, "b", server("", 1, true, 1)), PURGE));
    }

    @Test
    void archiveThatIsOffIsNotCalledPurged() {
        String said =
                ArchivePurge.describePurge(
                        new TreeMap<>(
                                Map.of(
                                        "a",
                                        server("", PURGE, true, PURGE),
                                        "b",
                                        server("archive-retention is 0", 0, false, 0))),
                        PURGE);

        assertTrue(said.contains("Purged the archive of a before revision 10."), said);
        assertTrue(said.contains("The archive of b is off, so it was not purged."), said);
        assertFalse(said.contains("Purged the archive of b"), said);
        assertFalse(said.contains("keep old Secrets"), said);
    }

    @Test
    void archivesThatWereSetAsideAreNamed() {
        ArchiveStatus own = server("", PURGE, true, PURGE, "/backups/old", "s3://b/old");

        String said = ArchivePurge.describePurge(new TreeMap<>(Map.of("a", own)), PURGE);

        assertTrue(
                said.contains("until you delete them:\n  a: /backups/old\n  a: s3://b/old\n"),
                said);
    }
}

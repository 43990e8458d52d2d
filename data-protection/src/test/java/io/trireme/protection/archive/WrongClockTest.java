package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.RecoveryKey;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A clock steps, and no restore, age or expiry relies on the wrong times. */
final class WrongClockTest {
    private final TestSite site;

    WrongClockTest(@TempDir Path root) {
        site = new TestSite(root);
    }

    /** Uploads a value and a later one, and returns a time between them. */
    private static RestoreTarget writeAt(TestArchive server, Duration ahead, String value)
            throws IOException, InterruptedException {
        server.ahead = ahead;
        server.put("/k", value);
        server.values("/k");
        var between = new RestoreTarget.AtTime(server.clock.instant());
        server.ahead = ahead.plusSeconds(1);
        TestSite.upload(server, "after " + value);
        return between;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, -2, 400 * 24, -400 * 24})
    void trueTimesRestoreAndDoubtfulOnesAreRefused(int hours)
            throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            RestoreTarget before = writeAt(server, Duration.ZERO, "before");
            var meanwhile = new RestoreTarget.AtTime(Instant.now().plusSeconds(30));
            RestoreTarget wrong = writeAt(server, Duration.ofHours(hours), "wrong");
            server.stop();
            server.ahead = Duration.ofMinutes(1);
            RestoreTarget wanted = writeAt(server.start(), server.ahead, "wanted");
            TestArchive.await(() -> TestArchive.files(server.directory(), "full-").size() > 1);

            for (Path archive : List.of(site.directory(), server.directory())) {
                assertEquals(
                        "before",
                        TestSite.values(site.replay(archive, before, server.key())).get("/k"));
                assertEquals(
                        "wanted",
                        TestSite.values(site.replay(archive, wanted, server.key())).get("/k"));
            }
            TestSite.assertContains("cannot be placed", site.refusal(wrong, server.key()));
            TestSite.assertContains("times jump", site.refusal(meanwhile, server.key()));
            TestSite.assertContains("the clock of memory went back", server.warnings());
        }
    }

    @Test
    void timeThatOccurredTwiceNamesTheRevisionThatThePresentKeyOpens()
            throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            RecoveryKey old = server.key();
            TestSite.upload(server, "first");
            server.ahead = Duration.ofSeconds(50);
            TestSite.upload(server, "ahead");
            server.stop();
            RecoveryKey.generate().write(server.recoveryKey());
            server.ahead = Duration.ofSeconds(10);
            TestSite.upload(server.start(), "set back");
            RestoreTarget twice = writeAt(server, Duration.ofSeconds(20), "wanted");

            String refusal = site.refusal(twice, server.key());

            TestSite.assertContains("needs the key " + old.id(), refusal);
            var option = Pattern.compile("that time at --to-revision (\\d+)").matcher(refusal);
            assertTrue(option.find(), refusal);
            var revision = new RestoreTarget.AtRevision(Long.parseLong(option.group(1)));
            assertEquals("wanted", site.restore(revision, server.key()));
        }
    }

    @Test
    void timeOfAClockThatWasAheadGivesNoAgeEvenOnceItHasPassed()
            throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            var _ = writeAt(server, Duration.ofHours(2), "ahead");
            TestSite.assertContains(
                    "is in the future",
                    server.archive.status().warnings("a", Instant.now()).toString());
            Files.move(site.directory(), site.root().resolve("away"));

            for (Duration ahead : List.of(Duration.ZERO, Duration.ofMinutes(121))) {
                server.ahead = ahead;
                server.put("/k", "not off site");
                server.values("/k");
                assertEquals(
                        Optional.empty(), server.archive.status().offSite().orElseThrow().newest());
            }
        }
    }

    /** Each period lasts an hour; the jumps between them are in minutes. */
    @ParameterizedTest
    @CsvSource({
        "600, ok ok",
        "-1, ok ok",
        "-120, doubt ok",
        "121 -119, ok doubt ok",
        "-119 121, ok doubt ok",
        "121 600 -119, ok doubt doubt ok",
        "121 -119 121 -119, ok doubt ok doubt ok",
        "-119 121 -119 121, ok doubt ok doubt ok",
        "600 -119 121, ok doubt doubt ok",
        "-120 600, doubt doubt ok"
    })
    void jumpsShowWhichClockWasWrongAndAddNothingToAnAge(String jumps, String expected) {
        Instant time = Instant.parse("2026-03-01T00:00:00Z");
        var full = new ArchiveFile(ArchiveFile.Kind.FULL, 1, 1, time, 0);
        Catalog catalog = Catalog.EMPTY.with(full);
        long revision = 1;
        // The last marker has no changes after it, so it is ignored.
        for (String minutes : (jumps + " 9000").split(" ", -1)) {
            Instant end = time.plus(Duration.ofHours(1));
            time = end.plus(Duration.ofMinutes(Long.parseLong(minutes)));
            revision++;
            catalog =
                    catalog.with(
                                    new ArchiveFile(
                                            ArchiveFile.Kind.CHANGES,
                                            revision - 1,
                                            revision,
                                            end,
                                            0))
                            .with(new ClockJump(revision, end, time).marker());
        }

        ArchiveTimes times = catalog.times();

        assertEquals(
                expected,
                times.periods().stream()
                        .map(period -> period.doubtful() ? "doubt" : "ok")
                        .collect(Collectors.joining(" ")));
        assertTrue(times.olderThan(Duration.ofHours(revision - 1)).test(full));
        assertFalse(times.olderThan(Duration.ofHours(revision - 1).plusSeconds(1)).test(full));
    }
}

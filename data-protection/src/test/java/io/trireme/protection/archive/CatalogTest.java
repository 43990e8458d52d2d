package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

final class CatalogTest {
    private static ArchiveFile full(long revision) {
        return new ArchiveFile(
                ArchiveFile.Kind.FULL, revision, revision, Instant.ofEpochSecond(revision), 100);
    }

    private static ArchiveFile changes(long after, long last) {
        return new ArchiveFile(
                ArchiveFile.Kind.CHANGES, after, last, Instant.ofEpochSecond(last), 10);
    }

    private static final Catalog THREE =
            new Catalog(
                    List.of(
                            full(10),
                            changes(10, 15),
                            changes(15, 25),
                            full(20),
                            changes(22, 30),
                            full(30),
                            changes(30, 35)));

    @Test
    void overlappingSegmentsFormOneChainAndAHoleEndsIt() {
        assertEquals(
                List.of(35L), THREE.chains().stream().map(chain -> chain.end().last()).toList());
        assertEquals(
                List.of(15L, 20L, 35L),
                THREE.without(changes(15, 25)::equals).chains().stream()
                        .map(chain -> chain.end().last())
                        .toList());
    }

    @Test
    void retentionKeepsTheFullBackupBeforeItsStartAndTheSegmentAcrossIt() {
        assertEquals(
                List.of(),
                THREE.planExpired(THREE.times().olderThan(Duration.ofSeconds(16)), Long.MAX_VALUE));
        assertEquals(
                List.of(full(10), changes(10, 15)),
                THREE.planExpired(THREE.times().olderThan(Duration.ofSeconds(6)), Long.MAX_VALUE));
    }

    @Test
    void sizeLimitDropsOldChainsButNeverTheNewest() {
        assertEquals(List.of(full(10), changes(10, 15)), THREE.planExpired(_ -> false, 230));
        assertEquals(
                List.of(full(30), changes(30, 35)),
                THREE.without(THREE.planExpired(_ -> false, 0)::contains).files());
    }

    @Test
    void nameWithAnImpossibleDateIsNotListedUnderAnotherName() {
        String name = "full-%019d-%019d-20260231T000000.000Z".formatted(1, 1);

        assertEquals(Optional.empty(), ArchiveFile.parse(name, 0));
    }
}

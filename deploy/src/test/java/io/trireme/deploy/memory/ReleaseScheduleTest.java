package io.trireme.deploy.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ReleaseScheduleTest {
    /** Each {@code B} is a busy interval and each dot a quiet one; {@code R} is a release. */
    private static String releases(String work) {
        var schedule = new ReleaseSchedule();
        var releases = new StringBuilder();
        long allocated = 0;
        for (int i = 0; i < work.length(); i++) {
            allocated += ReleaseSchedule.QUIET_BYTES_MAX + (work.charAt(i) == 'B' ? 1 : 0);
            releases.append(schedule.next(allocated) ? 'R' : '-');
        }
        return releases.toString();
    }

    @Test
    void releasesOnceAfterEachBurst() {
        assertEquals("----RRR--------RRR--", releases("BB..........B......."));
    }

    @Test
    void shortPausesReleaseNothing() {
        assertEquals("---------", releases("B..B..B.."));
    }

    @Test
    void workEndsARelease() {
        assertEquals("---R--", releases("B...BB"));
    }

    @Test
    void workShowsBeforeItsIntervalEnds() {
        var schedule = new ReleaseSchedule();
        long before = 10 * ReleaseSchedule.QUIET_BYTES_MAX;
        schedule.next(before);

        assertFalse(schedule.isBusy(before + ReleaseSchedule.QUIET_BYTES_MAX));
        assertTrue(schedule.isBusy(before + ReleaseSchedule.QUIET_BYTES_MAX + 1));
    }
}

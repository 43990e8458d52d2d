package io.trireme.server.roles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class SilenceDetectorTest {
    /**
     * A character is a round: in {@code +} the server responds, in {@code -} only a quorum, and in
     * {@code .} nobody. {@code !} is a {@code -} that ends with a report.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
                    a silence of 2 s,                        8, ++----!
                    shorter pauses do not add up,            8, +----+----+----+
                    the first round asks no quorum,          8, +.---!
                    a lost quorum or a standby cut off,      8, +....................---+
                    the server stays away after the quorum,  8, +..........---!
                    a slow quorum only delays the report,    8, +--.-.-!
                    a server that never responded,           8, --------------------
                    one report for each silence,             8, +----!------------+----!
                    a longer Lease tolerates more,          16, +---------!
                    a shorter Lease does not tolerate less,  2, +----!
                    """)
    void reports(String name, int leaseSeconds, String rounds) {
        var detector = new SilenceDetector(Duration.ofSeconds(leaseSeconds));
        var seen = new StringBuilder();
        for (int i = 0; i < rounds.length(); i++) {
            char round = rounds.charAt(i) == '!' ? '-' : rounds.charAt(i);
            seen.append(detector.endRound(round == '+', round != '.') ? '!' : round);
        }
        assertEquals(rounds, seen.toString(), name);
    }

    @Test
    void otherVotersCountOnlyDuringASilence() {
        var detector = new SilenceDetector(Duration.ofSeconds(8));
        detector.endRound(true, false);
        assertFalse(detector.needsQuorum());

        detector.endRound(false, false);
        assertTrue(detector.needsQuorum());

        detector.endRound(true, true);
        assertFalse(detector.needsQuorum());
    }
}

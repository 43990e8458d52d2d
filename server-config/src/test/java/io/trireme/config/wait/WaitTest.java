package io.trireme.config.wait;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

final class WaitTest {
    private final Wait endless = Wait.upTo(ChronoUnit.FOREVER.getDuration()).every(Duration.ZERO);
    private final Wait expired = Wait.upTo(Duration.ZERO);
    private int attempts;

    @Test
    void pollReturnsTheFirstReadingThatIsDone() throws Exception {
        assertEquals(3, (int) endless.poll(() -> ++attempts, count -> count >= 3));
    }

    @Test
    void expiredWaitMakesOneAttempt() throws Exception {
        assertEquals(1, (int) expired.poll(() -> ++attempts, _ -> false));
    }

    @Test
    void longPauseEndsAtTheDeadlineWhichLaterCallsShare() throws Exception {
        Wait wait = Wait.upTo(Duration.ofMillis(5));

        assertFalse(wait.every(Duration.ofDays(1)).reaches(() -> false));
        assertFalse(wait.pause());
    }

    @Test
    void timeoutNamesTheGoal() {
        var failure =
                assertThrows(IOException.class, () -> expired.until("the server", () -> false));

        assertEquals("timed out after 0 s waiting for the server", failure.getMessage());
    }

    @Test
    void temporaryFailureIsRepeated() throws Exception {
        assertEquals("done", endless.retry(this::failTwice, NotYetException.class::isInstance));
    }

    @Test
    void permanentFailureIsThrownAtOnce() {
        assertThrows(NotYetException.class, () -> endless.retry(this::failTwice, _ -> false));
        assertEquals(1, attempts);
    }

    @Test
    void interruptionIsNeverRepeated() {
        Wait.Attempt<String, IOException> interruptedOnce =
                () -> {
                    if (attempts++ == 0) {
                        throw new InterruptedException();
                    }
                    return "done";
                };

        assertThrows(InterruptedException.class, () -> endless.retry(interruptedOnce, _ -> true));
    }

    private String failTwice() throws IOException {
        if (++attempts <= 2) {
            throw new NotYetException("attempt " + attempts);
        }
        return "done";
    }
}

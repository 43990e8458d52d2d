package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

final class ErrorMessagesTest {
    @Test
    void messageKeepsItsLinesButCannotControlTheTerminal() {
        assertEquals(
                "denied: ?[2Jrun this\nsee the log",
                ErrorMessages.of(new IOException("denied: \u001b[2Jrun this\nsee the log")));
    }

    @Test
    void barePathBecomesASentence() {
        assertEquals(
                "/d: permission denied; run it as the owner, or use another directory",
                ErrorMessages.of(new AccessDeniedException("/d")));
        assertEquals("/d does not exist", ErrorMessages.of(new NoSuchFileException("/d")));
        assertEquals(
                "/d: No space left on device",
                ErrorMessages.of(new FileSystemException("/d", null, "No space left on device")));
    }

    @Test
    void faultsOfOurOwnHaveNoSentence() {
        assertEquals("", ErrorMessages.of(new IllegalStateException("x")));
        assertEquals("", ErrorMessages.of(new IOException()));
    }
}

package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.config.wait.NotYetException;
import io.trireme.config.wait.Wait;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

final class WaiterTest {
    @Test
    void expiredWaiterRetriesAfterAReset(@TempDir Path root) throws Exception {
        var waiter =
                new Waiter(
                        new BackgroundServices(new MachineFiles(root), root),
                        Duration.ofSeconds(2));
        var failures = new AtomicInteger(Integer.MAX_VALUE);
        Wait.Attempt<String, IOException> attempt =
                () -> {
                    if (failures.getAndDecrement() > 0) {
                        throw new NotYetException("starting");
                    }
                    return "ready";
                };
        assertThrows(IOException.class, () -> waiter.get("the server", attempt));
        failures.set(1);

        waiter.resetDeadline();

        assertEquals("ready", waiter.get("the server", attempt));
    }
}

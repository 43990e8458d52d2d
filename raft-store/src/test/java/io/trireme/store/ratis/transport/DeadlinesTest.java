package io.trireme.store.ratis.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

class DeadlinesTest {
    @Test
    void whatIsNotDoneInTimeFails() {
        var never = Deadlines.limit(new CompletableFuture<String>(), MILLISECONDS.toNanos(1));
        var failure = assertThrows(ExecutionException.class, () -> never.get(30, SECONDS));
        assertInstanceOf(TimeoutException.class, failure.getCause());
    }

    @Test
    void whatIsDoneInTimeStaysAsItIs() throws Exception {
        var soon = new CompletableFuture<String>();
        var late = new CompletableFuture<String>();
        Deadlines.limit(soon, MILLISECONDS.toNanos(1_000)).complete("done");
        var _ = Deadlines.limit(late, MILLISECONDS.toNanos(1_200));
        assertThrows(ExecutionException.class, () -> late.get(30, SECONDS));
        assertEquals("done", soon.get());
    }
}

package io.trireme.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;

final class OperationStatusTest {
    @ParameterizedTest
    @CsvSource({
        "false, 1, ''",
        "true, 0, WARNING operation-paused",
        "true, 3, ERROR operation-stuck"
    })
    void operationThatWaitsForAnAdministratorIsAProblem(
            boolean paused, int failures, String expected) {
        var progress =
                Progress.START
                        .withTask(new Progress.Current(true, false, failures, ""), 1)
                        .withPaused(paused);
        var status =
                new OperationStatus(
                        "id", "restart", "restart", "ann", Instant.EPOCH, 1, "step", "", progress);

        assertEquals(
                expected,
                status.findProblem().map(one -> one.severity() + " " + one.id()).orElse(""));
    }
}

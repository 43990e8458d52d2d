package io.trireme.api.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

final class FuzzTargetTest {
    private static FuzzTarget target(FuzzTarget.Parser parser) {
        return new FuzzTarget(
                "parser", List.of(new byte[1]), parser, IOException.class::isInstance);
    }

    private static FuzzTarget throwing(Exception error) {
        return target(_ -> {
            throw error;
        });
    }

    @Test
    void declaredErrorFailsOnlyASeed() {
        FuzzTarget target = throwing(new IOException("it is cut"));

        target.check(new byte[1]);
        assertThrows(IOException.class, target::checkSeeds);
    }

    @Test
    void undeclaredOrUnexplainedErrorFails() {
        for (Exception error : List.of(new ArithmeticException("overflow"), new IOException())) {
            assertEquals(
                    error,
                    assertThrows(AssertionError.class, () -> throwing(error).check(new byte[1]))
                            .getCause());
        }
    }

    @Test
    void allocationOfAClaimedSizeFails() {
        FuzzTarget target = target(input -> Arrays.fill(new byte[input[0] << 20], input[0]));

        target.check(new byte[] {1});
        var failure = assertThrows(AssertionError.class, () -> target.check(new byte[] {17}));
        assertTrue(failure.getMessage().startsWith("parser allocated"), failure.getMessage());
    }
}

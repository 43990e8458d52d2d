package io.trireme.api.fuzz;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.management.ThreadMXBean;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A parser with its contract: it accepts an input or throws its declared error, within a bound of
 * processor time and allocated memory.
 *
 * @param seeds valid inputs, from which the fuzzer starts
 * @param isDeclared whether callers of the parser expect this error
 */
public record FuzzTarget(
        String name, List<byte[]> seeds, Parser parser, Predicate<Exception> isDeclared) {
    private static final Duration CPU_TIME_MAX = Duration.ofSeconds(2);
    private static final long ALLOCATED_BYTES_BASE = 16 << 20;

    /** Deflate and the compression of DNS names expand an input up to a thousand times. */
    private static final long ALLOCATED_BYTES_PER_BYTE = 4 << 10;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /**
     * A call of the parser. It first adds the checksums and encryption that a fuzzer cannot guess.
     */
    public interface Parser {
        void parse(byte[] input) throws Exception;
    }

    /**
     * Fails if a seed is rejected, because the fuzzer would then miss the code behind that check.
     */
    void checkSeeds() throws Exception {
        assertFalse(seeds.isEmpty(), name + " has no seeds");
        for (byte[] seed : seeds) {
            parser.parse(seed.clone());
        }
    }

    void check(byte[] input) {
        // Only a second run counts, because the first may have loaded and instrumented classes.
        Optional<String> excess = findExcess(input).flatMap(_ -> findExcess(input));
        if (excess.isPresent()) {
            throw new AssertionError(
                    "%s %s for an input of %d bytes".formatted(name, excess.get(), input.length));
        }
    }

    private Optional<String> findExcess(byte[] input) {
        long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
        long nanosBefore = THREADS.getCurrentThreadCpuTime();
        try {
            parser.parse(input.clone());
        } catch (Exception e) {
            if (!isDeclared.test(e) || e.getMessage() == null) {
                throw new AssertionError(name + " threw an undeclared or unexplained error", e);
            }
        }
        long bytes = THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
        if (bytes > ALLOCATED_BYTES_BASE + ALLOCATED_BYTES_PER_BYTE * input.length) {
            return Optional.of("allocated " + bytes + " bytes");
        }
        var time = Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - nanosBefore);
        return time.compareTo(CPU_TIME_MAX) > 0 ? Optional.of("took " + time) : Optional.empty();
    }
}

package io.trireme.store.ratis.log;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ratis.files.DataFolderException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;

/** Many seeds of {@link LogSimulation}, chosen as those of the store's simulation are. */
final class LogSimulationTest {
    /** A tenth as many, since each takes longer. */
    private static final long SEEDS = Math.ceilDiv(Long.getLong("simulation.seeds", 3_000), 10);

    private static final long FIRST = Long.getLong("simulation.first", 1);

    @Test
    void everyStartFindsAllThatWasAcknowledged() {
        int tornTails = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            var simulation = new LogSimulation(seed);
            assertDoesNotThrow(simulation::run, "-Dsimulation.seeds=1 -Dsimulation.first=" + seed);
            tornTails += simulation.logs.tornTails;
        }
        assertTrue(SEEDS < 100 || tornTails > 0, "no power cut tore an entry");
    }

    /** Each sync is named by its kind, its file and the method of the writer that makes it. */
    @ParameterizedTest
    @CsvSource({
        "SYNC, log_, flush",
        "SYNC, log_, start",
        "SYNC, log_, truncate",
        "SYNC, log_, resume",
        "SYNC, flush-index, truncate",
        "SYNC, flush-index, start",
        "SYNC, flush-index, resume",
        "SYNC_NAMES, '', start",
        "SYNC_NAMES, '', truncate",
        "SYNC_NAMES, '', purge",
        "SYNC_NAMES, '', resume"
    })
    void withoutASyncItDoesNot(SimulatedLogDisk.Operation sync, String file, String method) {
        assertTrue(LongStream.range(0, 3_000).anyMatch(seed -> fails(seed, sync, file, method)));
    }

    private static boolean fails(
            long seed, SimulatedLogDisk.Operation sync, String file, String method) {
        var simulation = new LogSimulation(seed);
        simulation.disk.ignore((operation, name) ->
                operation == sync && name.startsWith(file) && writerMethod().equals(method));
        try {
            simulation.run();
            return false;
        } catch (AssertionError | DataFolderException _) {
            return true;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String writerMethod() {
        var helpers = List.of("sync", "syncNames", "markDurably");
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.filter(frame -> frame.getClassName().endsWith(".LogWriter"))
                                .map(StackWalker.StackFrame::getMethodName)
                                .filter(name -> !helpers.contains(name))
                                .findFirst())
                .orElse("");
    }
}

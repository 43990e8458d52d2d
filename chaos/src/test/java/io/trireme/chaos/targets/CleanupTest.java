package io.trireme.chaos.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class CleanupTest {
    @Test
    void stepsRunOnceInReverseAndAFailedOneStays() throws Exception {
        var cleanup = new Cleanup();
        var done = new ArrayList<String>();
        cleanup.add("delete the namespace", () -> done.add("namespace"));
        cleanup.add("heal a", () -> done.add("a"));
        cleanup.add(
                "heal b",
                () -> {
                    throw new NotRunException("no route");
                });
        cleanup.add("heal c", () -> done.add("c"));
        cleanup.add("heal d", () -> done.add("d")).run();

        assertEquals(List.of("could not heal b: no route"), cleanup.runAllBut(1));

        assertEquals(List.of("d", "c", "a"), done);
        assertEquals(List.of("heal b", "delete the namespace"), cleanup.pending());
    }
}

package io.trireme.chaos.levels;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class RestoreTest {
    @Test
    void counterMustHaveAValueFromTheTimeOfTheBackup() {
        var before = new TreeMap<>(Map.of("good", 5L, "missing", 5L, "old", 5L, "unwritten", 5L));
        var after = Map.of("good", 9L, "missing", 9L, "old", 9L, "unwritten", 9L);
        var restored = Map.of("good", 5L, "old", 4L, "unwritten", 10L);

        assertEquals(
                List.of(
                        "missing is missing",
                        "old is 4, but was between 5 and 9 during the backup",
                        "unwritten is 10, but was between 5 and 9 during the backup"),
                Restore.compare(before, restored, after));
    }
}

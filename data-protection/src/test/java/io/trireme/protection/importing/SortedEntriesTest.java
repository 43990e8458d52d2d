package io.trireme.protection.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

final class SortedEntriesTest {
    @Test
    void theLastEntryOfEachKeyComesInKeyOrderAcrossRuns(@TempDir Path directory) {
        var entries = new SortedEntries(directory, 10_000);
        var expected = new TreeMap<Bytes, KeyValue>();
        var random = new Random(1);
        for (int i = 1; i <= 2_000; i++) {
            var entry =
                    new KeyValue(
                            Bytes.utf8("/ä/" + random.nextInt(500)),
                            Bytes.utf8("v".repeat(i % 3)),
                            new Revision(i),
                            new Revision(i + 1),
                            i + 2,
                            new LeaseId(i + 3));
            entries.add(entry);
            expected.put(entry.key(), entry);
        }

        var found = new ArrayList<KeyValue>();
        entries.forEach(found::add);

        assertEquals(List.copyOf(expected.values()), found);
    }
}

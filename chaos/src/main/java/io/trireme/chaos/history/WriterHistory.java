package io.trireme.chaos.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The writes of a stateful pod and its replacements, in the order in which one recipient saw them.
 * That order needs no clock: once a writer has begun, no earlier one may write again.
 *
 * @param writes the writer of each write
 */
public record WriterHistory(List<String> writes) {
    public WriterHistory {
        writes = List.copyOf(writes);
    }

    /** In the order of their first writes. */
    public List<String> writers() {
        return writes.stream().distinct().toList();
    }

    /** One sentence for each writer that was still writing when a later one had begun. */
    public List<String> overlaps() {
        List<String> writers = writers();
        var overlaps = new ArrayList<String>();
        for (int i = 0; i + 1 < writers.size(); i++) {
            String next = writers.get(i + 1);
            int late =
                    Collections.frequency(
                            writes.subList(writes.indexOf(next), writes.size()), writers.get(i));
            if (late > 0) {
                overlaps.add(
                        "two writers at once: %s wrote %d times after %s had begun"
                                .formatted(writers.get(i), late, next));
            }
        }
        return overlaps;
    }
}

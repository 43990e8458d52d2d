package io.trireme.chaostests.revisions;

import java.util.ArrayList;
import java.util.List;

/**
 * All calls and watches on a range of keys that was empty at first, and that nobody else writes.
 *
 * @param end a revision after all responses, which every watcher had the time to reach
 */
public record StoreHistory(List<StoreCall> calls, List<WatchHistory> watches, long end) {
    public StoreHistory {
        calls = List.copyOf(calls);
        watches = List.copyOf(watches);
    }

    /** One line for each anomaly; empty if there is none. */
    public List<String> violations() {
        return new StrictSerializability(this).check();
    }

    /** The whole history, with a line for each call and each watch response. */
    public List<String> lines() {
        var lines = new ArrayList<String>();
        calls.forEach(call -> lines.add(call.toString()));
        for (WatchHistory watch : watches) {
            watch.events().forEach(event -> lines.add(watch.watcher() + " " + text(event)));
        }
        return lines;
    }

    private static String text(WatchHistory.Event event) {
        return event instanceof WatchHistory.Told(var changes) ? text(changes) : event.toString();
    }

    static String text(List<Change> changes) {
        return changes.stream().map(change -> StoreCall.text(change.event())).toList().toString();
    }
}

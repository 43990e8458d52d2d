package io.trireme.chaos.targets;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The steps that undo a run, the latest first. A step is added before the change that it undoes,
 * and stays until it has succeeded. One thread uses it at a time.
 */
public final class Cleanup {
    private final Deque<Entry> entries = new ConcurrentLinkedDeque<>();

    /** Work that may be repeated. */
    public interface Step {
        void run() throws IOException, InterruptedException;
    }

    /** A step that is still to be done. */
    public final class Entry {
        private final String description;
        private final Step step;

        private Entry(String description, Step step) {
            this.description = description;
            this.step = step;
        }

        /** Does the step now, unless it is done. */
        public void run() throws IOException, InterruptedException {
            if (entries.contains(this)) {
                step.run();
                entries.remove(this);
            }
        }
    }

    /**
     * @param description an imperative, such as "start server-2"
     */
    public Entry add(String description, Step step) {
        var entry = new Entry(description, step);
        entries.addFirst(entry);
        return entry;
    }

    public List<String> pending() {
        return entries.stream().map(entry -> entry.description).toList();
    }

    /**
     * Does every step, also after one has failed.
     *
     * @return one sentence for each step that failed
     */
    public List<String> runAll() throws InterruptedException {
        return runAllBut(0);
    }

    /** As {@link #runAll}, but keeps the given number of the oldest steps. */
    public List<String> runAllBut(int oldest) throws InterruptedException {
        var failures = new ArrayList<String>();
        var all = List.copyOf(entries);
        for (Entry entry : all.subList(0, Math.max(0, all.size() - oldest))) {
            try {
                entry.run();
            } catch (IOException | RuntimeException e) {
                failures.add("could not " + entry.description + ": " + e.getMessage());
            }
        }
        return failures;
    }
}

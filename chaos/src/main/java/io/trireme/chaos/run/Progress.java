package io.trireme.chaos.run;

import io.trireme.chaos.report.Report;

import java.io.PrintWriter;

/** The lines of a run for its user, without credentials and control characters. */
public final class Progress {
    private final PrintWriter out;
    private final long startNanos = System.nanoTime();

    public Progress(PrintWriter out) {
        this.out = out;
    }

    public void line(String text) {
        out.println(Report.clean(text));
        out.flush();
    }

    /** A line that begins with the minutes and seconds since the start. */
    public void timed(String text) {
        long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;
        line("[%d:%02d] %s".formatted(seconds / 60, seconds % 60, text));
    }
}

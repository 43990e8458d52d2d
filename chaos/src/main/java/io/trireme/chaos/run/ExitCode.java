package io.trireme.chaos.run;

import io.trireme.chaos.report.Verdict;

/** The exit codes of {@code trireme chaos}. A wrong command line exits with 2. */
public final class ExitCode {
    public static final int PASSED = 0;
    public static final int FAILED = 1;

    /** Nothing could be run, or not everything that should have been. */
    public static final int NOT_RUN = 3;

    private ExitCode() {}

    /**
     * @param complete whether every scenario that was named or applies has a verdict, and the
     *     cleanup succeeded
     */
    static int of(Verdict verdict, boolean complete) {
        return switch (verdict) {
            case FAILED -> FAILED;
            case PASSED -> complete ? PASSED : NOT_RUN;
            case NOT_RUN -> NOT_RUN;
        };
    }
}

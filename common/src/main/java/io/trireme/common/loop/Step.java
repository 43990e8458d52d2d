package io.trireme.common.loop;

import java.io.IOException;
import java.time.Duration;

/** One iteration of a loop. It acts on the present state, so the next one repairs a failure. */
@FunctionalInterface
public interface Step {
    /** The result of a step after which the loop ends. */
    Duration LAST = Duration.ofSeconds(Long.MIN_VALUE);

    /** Returns the pause before the next step, or {@link #LAST}. */
    Duration run() throws IOException, InterruptedException;
}

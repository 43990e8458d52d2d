package io.trireme.node.kubelet.probe;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The first readiness probes of a container. The very first usually comes before the process
 * listens. Retrying it after 0.1 s, 0.2 s and so on makes the pod ready sooner than a whole period
 * would, and reports no failure that was only a race.
 */
final class QuickRetries {
    private static final Duration FIRST = Duration.ofMillis(100);
    private static final Duration LAST = Duration.ofSeconds(2);

    private final Duration limit;
    private Duration pause = FIRST.dividedBy(2);

    QuickRetries(Duration period) {
        this.limit = Collections.min(List.of(period, LAST));
    }

    /** Whether to probe again after {@link #pause} instead of counting this result. */
    boolean retry(CheckResult result) {
        pause =
                result.outcome() == CheckResult.Outcome.SUCCESS || pause.compareTo(limit) >= 0
                        ? limit
                        : pause.multipliedBy(2);
        return pause.compareTo(limit) < 0;
    }

    Duration pause() {
        return pause;
    }
}

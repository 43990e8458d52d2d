package io.trireme.apiserver.chain;

import io.trireme.serving.ClientLimits;

import java.time.Duration;

/**
 * The concurrency limits of a server. The first three numbers are added up to the seats that API
 * Priority and Fairness divides among the priority levels; none is a limit by itself.
 *
 * @param watchesMax concurrent watches and streams; nodes have a separate limit of the same size
 * @param requestMax how long a request other than a watch may take until its reply begins
 */
public record RequestLimits(
        int readOnlyMax, int mutatingMax, int heartbeatsMax, int watchesMax, Duration requestMax) {
    /** Kubernetes' 600 seats, and 50 more. The watches follow the heap. */
    public static final RequestLimits DEFAULT =
            new RequestLimits(
                    400, 200, 50, ClientLimits.OF_THIS_PROCESS.watches(), Duration.ofSeconds(60));

    public RequestLimits {
        if (readOnlyMax < 1
                || mutatingMax < 1
                || heartbeatsMax < 1
                || watchesMax < 1
                || !requestMax.isPositive()) {
            throw new IllegalArgumentException("limits must be positive");
        }
    }

    int seats() {
        return Math.clamp((long) readOnlyMax + mutatingMax + heartbeatsMax, 1, Integer.MAX_VALUE);
    }

    /** A quarter of the request's time, as in Kubernetes. */
    Duration queueWaitMax() {
        return requestMax.dividedBy(4);
    }
}

package io.trireme.apiserver.chain;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.WaitingTime;
import io.trireme.apiserver.flowcontrol.FlowControl;
import io.trireme.apiserver.flowcontrol.Permit;
import io.trireme.apiserver.metrics.LabelledMetrics;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** The step that bounds concurrent requests: seats from flow control, and a count of streams. */
final class ConcurrencyLimit {
    private final Semaphore streams;

    /** Counted apart, so that users' watches cannot keep nodes from seeing their pods. */
    private final Semaphore nodeStreams;

    private final int watchesMax;
    private final AtomicLong readOnlyCount;
    private final AtomicLong mutatingCount;

    ConcurrencyLimit(RequestLimits limits, LabelledMetrics metrics) {
        this.watchesMax = limits.watchesMax();
        this.streams = new Semaphore(limits.watchesMax());
        this.nodeStreams = new Semaphore(limits.watchesMax());
        var gauge =
                metrics.gauge(
                        "apiserver_current_inflight_requests",
                        "Requests that run now, by kind.",
                        "request_kind");
        readOnlyCount = gauge.of("readOnly");
        mutatingCount = gauge.of("mutating");
    }

    /**
     * Admits a request until its response has been sent.
     *
     * @throws ApiStatusException 429
     */
    Permit enter(FlowControl.Route route, ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        if (info.longRunning()) {
            return stream(user);
        }
        Permit seats;
        try (var _ = WaitingTime.start()) {
            seats = route.acquire(request, info, user);
        }
        var count = info.readOnly() ? readOnlyCount : mutatingCount;
        count.incrementAndGet();
        return () -> {
            count.decrementAndGet();
            seats.close();
        };
    }

    /**
     * Admits the setup of a watch, which holds a seat only until its response begins.
     *
     * @throws ApiStatusException 429
     */
    Permit enterSetup(FlowControl.Route route, ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        return info.isWatch() ? route.acquire(request, info, user) : Permit.NONE;
    }

    WatchCounts watches() {
        return new WatchCounts(
                watchesMax - nodeStreams.availablePermits(),
                watchesMax - streams.availablePermits(),
                watchesMax);
    }

    /** Administrators and the built-in leaders can watch even when others have used the limit. */
    private Permit stream(User user) {
        if (user.in(User.MASTERS)
                || user.name().equals(User.CONTROLLER_MANAGER_NAME)
                || user.name().equals(User.SCHEDULER_NAME)) {
            return Permit.NONE;
        }
        var free = user.in(User.NODES) ? nodeStreams : streams;
        if (!free.tryAcquire()) {
            throw FlowControl.tooManyRequests();
        }
        return free::release;
    }
}

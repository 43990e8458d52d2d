package io.trireme.apiserver.chain;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.metrics.LabelledMetrics;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** The step that bounds how many requests run at a time. */
final class InflightLimit {
    private final Semaphore readOnly;
    private final Semaphore mutating;
    private final Semaphore heartbeats;
    private final Semaphore watches;
    private final AtomicLong readOnlyCount;
    private final AtomicLong mutatingCount;

    InflightLimit(RequestLimits limits, LabelledMetrics metrics) {
        this.readOnly = new Semaphore(limits.readOnlyMax());
        this.mutating = new Semaphore(limits.mutatingMax());
        this.heartbeats = new Semaphore(limits.heartbeatsMax());
        this.watches = new Semaphore(limits.watchesMax());
        var gauge =
                metrics.gauge(
                        "apiserver_current_inflight_requests",
                        "Requests that run now, by kind.",
                        "request_kind");
        readOnlyCount = gauge.of("readOnly");
        mutatingCount = gauge.of("mutating");
    }

    /** Held while a request runs. */
    interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * @throws ApiStatusException 429
     */
    Permit enter(RequestInfo info, User user) {
        if (info.longRunning()) {
            return user.in(User.MASTERS) ? unlimited() : held(watches);
        }
        var count = info.readOnly() ? readOnlyCount : mutatingCount;
        var place = user.in(User.MASTERS) ? unlimited() : place(info, user);
        count.incrementAndGet();
        return () -> {
            count.decrementAndGet();
            place.close();
        };
    }

    private Permit place(RequestInfo info, User user) {
        var common = info.readOnly() ? readOnly : mutating;
        if (common.tryAcquire()) {
            return common::release;
        }
        if (Heartbeats.isOne(info, user)) {
            return held(heartbeats);
        }
        throw tooMany();
    }

    private static Permit held(Semaphore semaphore) {
        if (!semaphore.tryAcquire()) {
            throw tooMany();
        }
        return semaphore::release;
    }

    private static Permit unlimited() {
        return () -> {};
    }

    private static ApiStatusException tooMany() {
        return new ApiStatusException(
                ApiStatus.tooManyRequests("Too many requests, please try again later."));
    }
}

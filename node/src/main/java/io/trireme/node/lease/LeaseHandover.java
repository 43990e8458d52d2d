package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.lease.RestartNotice;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The last renewals of an agent that stops, which keep fast failover from evicting its pods. */
public final class LeaseHandover implements LeaseExtension {
    /** Enough for a renewal that times out at a silent server, and the next one. */
    public static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final CountDownLatch confirmed = new CountDownLatch(1);
    private volatile boolean begun;

    /** Has all further renewals carry a {@link RestartNotice}. */
    public void begin() {
        begun = true;
    }

    /** Returns whether a server has confirmed such a renewal in time. */
    public boolean await(Duration limit) throws InterruptedException {
        return confirmed.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public Runnable prepare(Lease lease) {
        if (!begun) {
            RestartNotice.removeFrom(lease);
            return () -> {};
        }
        RestartNotice.addTo(lease);

        return confirmed::countDown;
    }
}

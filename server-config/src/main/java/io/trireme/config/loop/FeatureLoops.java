package io.trireme.config.loop;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.store.StoreException;

import java.time.Duration;

/** The loops of a server's features. A lost quorum is not their problem: other parts report it. */
public final class FeatureLoops {
    private FeatureLoops() {}

    /** See {@link BackgroundLoop#retrying}. */
    public static BackgroundLoop of(String name, String message, Duration retry, Step step) {
        return BackgroundLoop.retrying(
                name, message, retry, StoreException.Unavailable.class::isInstance, step);
    }
}

package io.trireme.deploy.command;

import io.trireme.client.ApiUnreachableException;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.wait.Wait;

import java.io.IOException;
import java.time.Duration;

/**
 * The rule for repeating a request: through an election, but not after a rejection, nor if it may
 * have ended a server.
 */
public final class Retry {
    public static final Duration LIMIT = Duration.ofSeconds(15);
    static final Duration PAUSE = Duration.ofMillis(500);

    private Retry() {}

    public static <T> T call(Wait.Attempt<T, IOException> request)
            throws IOException, InterruptedException {
        return call(request, LIMIT);
    }

    /** The limit counts from the first failure, because a timeout alone can exceed it. */
    static <T> T call(Wait.Attempt<T, IOException> request, Duration limit)
            throws IOException, InterruptedException {
        try {
            return request.run();
        } catch (IOException e) {
            if (!isTemporary(e)) {
                throw e;
            }
        }
        return Wait.upTo(limit).every(PAUSE).retry(request, Retry::isTemporary);
    }

    static boolean isTemporary(Exception failure) {
        if (failure.getCause() instanceof ApiUnreachableException lost && lost.isSuspect()) {
            return false;
        }
        return failure instanceof IOException && !(failure instanceof ClientErrorException);
    }
}

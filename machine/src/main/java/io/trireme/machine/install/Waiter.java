package io.trireme.machine.install;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.wait.NotYetException;
import io.trireme.config.wait.Wait;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The API calls of an installation. They share one {@link Wait}, which ends with the service's log
 * if a started service exits.
 */
final class Waiter {

    /** A server checks tokens and roles against its caches, which may not hold new ones yet. */
    private static final Duration CACHE_DELAY = Duration.ofSeconds(3);

    private final Services services;

    private Wait wait;
    private final Set<Service> watched = EnumSet.noneOf(Service.class);

    Waiter(Services services, Duration timeout) {
        this.services = services;

        this.wait = Wait.upTo(timeout);
    }

    interface Action {
        void run() throws IOException, InterruptedException;
    }

    Duration limit() {
        return wait.limit();
    }

    /** Gives the later waits the whole time limit. */
    void resetDeadline() {
        wait = Wait.upTo(wait.limit());
    }

    /** Makes all later waits fail as soon as the service has exited. */
    void watch(Service service) {
        watched.add(service);
    }

    void until(String goal, Action action) throws IOException, InterruptedException {
        boolean _ =
                get(
                        goal,
                        () -> {
                            action.run();
                            return true;
                        });
    }

    /**
     * Repeats an attempt while it fails for a reason that may pass.
     *
     * @param goal completes "timed out waiting for"
     */
    <T> T get(String goal, Wait.Attempt<T, IOException> attempt)
            throws IOException, InterruptedException {
        Optional<Deadline> cachesCurrent = Optional.empty();
        while (true) {
            String reason;
            try {
                return attempt.run();
            } catch (NotYetException | ApiUnreachableException e) {
                reason = e.getMessage();
            } catch (ApiClientException e) {
                if (e.code() == 401 || e.isForbidden()) {
                    cachesCurrent = cachesCurrent.or(() -> Optional.of(Deadline.in(CACHE_DELAY)));
                    if (cachesCurrent.orElseThrow().passed()) {
                        throw e;
                    }
                } else if (e.code() < 500 && !e.isTooManyRequests()) {
                    throw e;
                }
                reason = e.getMessage();
            }
            requireRunning();
            if (!wait.pause()) {
                throw new IOException(
                        "timed out after %d s (--timeout) waiting for %s: %s%s"
                                .formatted(wait.limit().toSeconds(), goal, reason, logs()));
            }
        }
    }

    private void requireRunning() throws IOException, InterruptedException {
        for (Service service : watched) {
            if (!services.isRunning(service)) {
                throw new IOException("the " + service.command() + " has exited" + log(service));
            }
        }
    }

    private String logs() throws IOException, InterruptedException {
        var logs = new StringBuilder();
        for (Service service : watched) {
            logs.append(log(service));
        }
        return logs.toString();
    }

    private String log(Service service) throws IOException, InterruptedException {
        return "\nThe "
                + service.command()
                + "'s log ends with:\n"
                + services.logTail(service).indent(2).stripTrailing();
    }
}

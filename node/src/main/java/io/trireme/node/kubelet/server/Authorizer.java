package io.trireme.node.kubelet.server;

import io.trireme.api.cache.ExpiringCache;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.users.CertificateId;
import io.trireme.apiserver.User;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Authorization by SubjectAccessReview. A decision is cached for as long as the stock kubelet does,
 * unless it is for a certificate that can be revoked.
 */
final class Authorizer {
    private static final Logger LOG = LoggerFactory.getLogger(Authorizer.class);
    private static final int DECISIONS_MAX = 1024;
    private static final Duration ALLOWED_LIFETIME = Duration.ofMinutes(5);
    private static final Duration DENIED_LIFETIME = Duration.ofSeconds(30);

    private static final Duration REVOCABLE_LIFETIME = Duration.ofSeconds(3);

    private record Attributes(User user, String verb, String subresource) {}

    private final String nodeName;
    private final ApiReviews reviews;
    private final ExpiringCache<Attributes, Boolean> decisions;

    Authorizer(String nodeName, ApiReviews reviews, LongSupplier nanoTime) {
        this.nodeName = nodeName;
        this.reviews = reviews;
        this.decisions = new ExpiringCache<>(DECISIONS_MAX, nanoTime);
    }

    /**
     * @throws ApiStatusException 403 if the request is denied, 500 if there is no decision
     */
    void require(User user, Endpoint endpoint, String method) throws InterruptedException {
        String verb = endpoint.verb(method);
        try {
            for (String subresource : endpoint.subresources()) {
                if (isAllowed(new Attributes(user, verb, subresource))) {
                    return;
                }
            }
        } catch (ApiReviews.FailedException e) {
            LOG.atWarn()
                    .addKeyValue("user", user.name())
                    .addKeyValue("error", e.getMessage())
                    .log("cannot authorize a request");
            throw Rejections.of(500, "Authorization error " + describe(user, verb, endpoint));
        }
        throw Rejections.of(403, "Forbidden " + describe(user, verb, endpoint));
    }

    /**
     * Repeats the check of a running request whose certificate can be revoked, and aborts the
     * request when it is denied.
     *
     * @return ends the checks
     */
    Runnable follow(User user, Endpoint endpoint, String method, Runnable abort) {
        if (!isRevocable(user)) {
            return () -> {};
        }
        var ended = new CountDownLatch(1);
        Thread.ofVirtual()
                .name("kubelet-access-check")
                .start(() -> {
                    try {
                        while (!ended.await(REVOCABLE_LIFETIME.toNanos(), TimeUnit.NANOSECONDS)) {
                            if (isDenied(user, endpoint, method)) {
                                abort.run();
                                return;
                            }
                        }
                    } catch (InterruptedException _) {
                        abort.run();
                    }
                });
        return ended::countDown;
    }

    /** A session survives an outage of the servers. */
    private boolean isDenied(User user, Endpoint endpoint, String method)
            throws InterruptedException {
        try {
            require(user, endpoint, method);
            return false;
        } catch (ApiStatusException e) {
            return e.status().code() == 403;
        }
    }

    private static boolean isRevocable(User user) {
        return user.extra().containsKey(CertificateId.EXTRA);
    }

    private boolean isAllowed(Attributes attributes)
            throws ApiReviews.FailedException, InterruptedException {
        var cached = decisions.find(attributes);
        if (cached.isPresent()) {
            return cached.get();
        }
        boolean allowed =
                reviews.isAllowed(
                        attributes.user(), attributes.verb(), nodeName, attributes.subresource());
        Duration lifetime = isRevocable(attributes.user()) ? REVOCABLE_LIFETIME : ALLOWED_LIFETIME;
        decisions.put(attributes, allowed, allowed ? lifetime : DENIED_LIFETIME);
        return allowed;
    }

    private static String describe(User user, String verb, Endpoint endpoint) {
        return "(user=%s, verb=%s, resource=nodes, subresource(s)=[%s])"
                .formatted(user.name(), verb, String.join(" ", endpoint.subresources()));
    }
}

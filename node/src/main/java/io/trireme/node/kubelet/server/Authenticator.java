package io.trireme.node.kubelet.server;

import io.trireme.api.cache.ExpiringCache;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.Sha256;
import io.trireme.api.users.CertificateId;
import io.trireme.api.users.UserCertificates;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.node.task.Quota;
import io.trireme.serving.ClientCertificates;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Authentication by client certificate, then by bearer token. There is no anonymous access. */
final class Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
    private static final String BEARER = "Bearer ";
    private static final int TOKENS_MAX = 1024;
    private static final Duration VALID_LIFETIME = Duration.ofMinutes(2);
    private static final Duration INVALID_LIFETIME = Duration.ofSeconds(10);

    /** Anyone who reaches the port can cause a TokenReview, so their number at a time is small. */
    private static final int REVIEWS_MAX = 16;

    static final int SOURCE_REVIEWS_MAX = 8;

    private final ClientCertificates certificates;
    private final ApiReviews reviews;
    private final InstantSource clock;
    private final Quota<String> openReviews = new Quota<>(REVIEWS_MAX, SOURCE_REVIEWS_MAX);

    /** By the token's hash, which keeps entries small and secrets out of the heap. */
    private final ExpiringCache<String, Optional<User>> tokens;

    Authenticator(
            ClientCertificates certificates,
            ApiReviews reviews,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.certificates = certificates;
        this.reviews = reviews;
        this.clock = clock;
        this.tokens = new ExpiringCache<>(TOKENS_MAX, nanoTime);
    }

    /**
     * @throws ApiStatusException 401 without valid credentials; 429 or 503 if a token cannot be
     *     reviewed now
     */
    User require(ApiRequest request) throws InterruptedException {
        var user = findByCertificate(request);
        if (user.isPresent()) {
            var groups = new ArrayList<>(user.get().groups());
            groups.add(User.AUTHENTICATED);
            var extra = new TreeMap<>(user.get().extra());
            if (UserCertificates.isRevocable(user.get().name())) {
                // Only the servers know the revocations, so the access review names the
                // certificate.
                extra.put(
                        CertificateId.EXTRA,
                        List.of(
                                CertificateId.of(request.clientCertificate().orElseThrow())
                                        .text()));
            }
            return new User(user.get().name(), user.get().uid(), groups, extra);
        }
        String header = request.headers().first("Authorization").orElse("");
        if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            String source = request.remoteAddress().replaceFirst(":[0-9]+$", "");
            user = findByToken(header.substring(BEARER.length()).strip(), source);
        }
        return user.orElseThrow(() -> Rejections.of(401, "Unauthorized"));
    }

    Optional<User> findByCertificate(ApiRequest request) {
        return certificates.find(request, clock.instant());
    }

    private Optional<User> findByToken(String token, String source) throws InterruptedException {
        // A CA rotation also replaces the key of the tokens.
        String hash = Sha256.hex(token) + certificates.version();
        var cached = tokens.find(hash);
        if (cached.isPresent()) {
            return cached.get();
        }
        if (!openReviews.tryAcquire(source, 1)) {
            throw Rejections.of(429, "Too many requests, please try again later.");
        }
        try {
            var user = reviews.findUser(token);
            tokens.put(hash, user, user.isPresent() ? VALID_LIFETIME : INVALID_LIFETIME);
            return user;
        } catch (ApiReviews.FailedException e) {
            LOG.atWarn().addKeyValue("error", e.getMessage()).log("cannot authenticate a request");
            throw Rejections.of(
                    503, "Authentication error: the API server did not review the token");
        } finally {
            openReviews.release(source, 1);
        }
    }
}

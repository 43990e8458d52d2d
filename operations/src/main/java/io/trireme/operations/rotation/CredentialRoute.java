package io.trireme.operations.rotation;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.UserCertificate;
import io.trireme.operations.certificates.LoadedKeys;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The route that keeps the finish of a CA rotation from locking out the administrator who runs it.
 */
public record CredentialRoute(Path pkiDir, LoadedKeys keys, InstantSource clock)
        implements Feature {
    /**
     * GET returns the caller's {@link Finding}. POST replaces its old certificate, and needs an
     * administrator.
     */
    public static final String PATH = "/trireme/v1/rotation/credential";

    private static final Logger log = LoggerFactory.getLogger(CredentialRoute.class);
    private static final int KEY_BITS_MIN = 2048;

    /** The caller's credentials that the finish would revoke. */
    public record Finding(boolean oldCertificate, boolean oldToken) {}

    /**
     * The body of a POST.
     *
     * @param publicKey the Base64 of an RSA key's SubjectPublicKeyInfo
     */
    public record NewKey(String publicKey) {}

    /**
     * The response to a POST.
     *
     * @param certificate PEM
     */
    public record Reissued(String certificate) {}

    /** Serves this route, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                request.path().equals(PATH)
                        ? JsonRoute.reply(() -> handle(request, user))
                        : others.handle(request, info, user);
    }

    private Object handle(ApiRequest request, User user) throws IOException {
        return switch (request.method()) {
            case "GET" -> new Finding(hasOldCertificate(request), hasOldToken(request, user));
            case "POST" -> reissue(request, user);
            default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
        };
    }

    private boolean hasOldCertificate(ApiRequest request) {
        CaBundle bundle = keys.bundle();
        var chain =
                Stream.concat(
                                request.clientCertificate().stream(),
                                request.clientIntermediates().stream())
                        .toList();
        return bundle.awaitsFinish()
                && isSignedBy(chain, bundle.cas())
                && !isSignedBy(chain, bundle.signer().stream().toList());
    }

    private static boolean isSignedBy(List<X509Certificate> chain, List<X509Certificate> cas) {
        return chain.stream().anyMatch(link -> ClusterTrust.isSignedBy(link, cas));
    }

    private boolean hasOldToken(ApiRequest request, User user) {
        return keys.bundle().awaitsFinish()
                && user.in("system:serviceaccounts")
                && request.headers()
                        .first("Authorization")
                        .flatMap(CredentialRoute::findKeyId)
                        .filter(id -> !id.equals(keys.trust(true).tokenKeyId()))
                        .isPresent();
    }

    /** The {@code kid} of a bearer token; empty if it is no JWT. */
    private static Optional<String> findKeyId(String authorization) {
        String header =
                authorization.substring(authorization.lastIndexOf(' ') + 1).split("\\.", 2)[0];
        try {
            return Optional.of(
                    JsonMapper.shared()
                            .readTree(Base64.getUrlDecoder().decode(header))
                            .path("kid")
                            .asString(""));
        } catch (IllegalArgumentException | JacksonException _) {
            return Optional.empty();
        }
    }

    /** The caller gains neither a name nor a longer lifetime. */
    private Reissued reissue(ApiRequest request, User user) throws IOException {
        PublicKey key = parse(JsonRoute.body(request, NewKey.class));
        // The handshake proves only that the caller has the certificate's key.
        X509Certificate old =
                request.clientCertificate()
                        .filter(one ->
                                hasOldCertificate(request)
                                        && ClusterTrust.isSignedBy(one, keys.bundle().cas()))
                        .orElseThrow(() ->
                                new RejectedException(
                                        "only a certificate that the old CA itself has signed is replaced, and only until the rotation is finished"));
        String certificate = UserCertificate.reissue(pkiDir, old, key, clock.instant());
        log.atInfo()
                .addKeyValue("user", user.name())
                .addKeyValue("address", request.remoteAddress())
                .log("client certificate reissued by the new CA");
        return new Reissued(certificate);
    }

    private static PublicKey parse(NewKey body) {
        var invalid =
                ApiStatus.badRequest(
                        "publicKey must be an RSA key of at least " + KEY_BITS_MIN + " bits");
        try {
            var key =
                    (RSAPublicKey)
                            KeyFactory.getInstance("RSA")
                                    .generatePublic(
                                            new X509EncodedKeySpec(
                                                    Base64.getDecoder().decode(body.publicKey())));
            if (key.getModulus().bitLength() < KEY_BITS_MIN) {
                throw new ApiStatusException(invalid);
            }
            return key;
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            throw new ApiStatusException(invalid);
        }
    }
}

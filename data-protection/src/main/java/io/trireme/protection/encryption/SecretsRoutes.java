package io.trireme.protection.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.OffSiteKeyUpload;
import io.trireme.store.Consistency;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The routes of {@code trireme secrets}, guarded by RBAC as non-resource paths. None returns a key.
 */
public record SecretsRoutes(Encryption encryption, OffSiteKeyUpload archive) implements Feature {
    /** Below the timeout of the command's requests. */
    private static final Duration ARCHIVE_LIMIT = Duration.ofSeconds(20);

    /** GET returns the {@link SecretsStatus}. */
    public static final String STATUS = "/trireme/v1/secrets";

    /** POST begins a rotation; the body is empty, or the id of the encryption key to change to. */
    public static final String ROTATE = STATUS + "/rotate";

    /** POST adds the encryption key in the body to this server's file. */
    public static final String KEYS = STATUS + "/keys";

    /** Serves these routes, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case STATUS, ROTATE, KEYS -> handle(request);
                    default -> others.handle(request, info, user);
                };
    }

    private ApiReply handle(ApiRequest request) throws InterruptedException {
        if (!request.method().equals(request.path().equals(STATUS) ? "GET" : "POST")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        String body = new String(request.body(), UTF_8).strip();
        try {
            Object document =
                    switch (request.path()) {
                        case ROTATE -> Map.of("generation", rotate(keyId(body), request));
                        case KEYS -> Map.of("key", addKey(body));
                        default -> encryption.status(Consistency.LINEARIZABLE);
                    };
            return ApiReply.json(JsonMapper.shared().writeValueAsBytes(document));
        } catch (RejectedException | ConfigException e) {
            throw new ApiStatusException(ApiStatus.bare(409, "Conflict", e.getMessage()));
        }
    }

    private long rotate(Optional<String> keyId, ApiRequest request) throws InterruptedException {
        if (keyId.isPresent() && !request.query().flag(OffSiteKeyUpload.ALLOW_UNARCHIVED)) {
            Optional<String> failure = archive.sealKeys(ARCHIVE_LIMIT);
            if (failure.isPresent()) {
                throw new RejectedException(OffSiteKeyUpload.rejection(failure.get()));
            }
        }
        return encryption.rotate(keyId);
    }

    private static Optional<String> keyId(String body) {
        if (!body.matches("([0-9a-f]{16})?")) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("the body must be empty or the id of an encryption key"));
        }
        return Optional.of(body).filter(id -> !id.isEmpty());
    }

    private String addKey(String body) {
        EncryptionKey key;
        try {
            key = new EncryptionKey(body);
        } catch (ConfigException e) {
            throw new ApiStatusException(ApiStatus.badRequest(e.getMessage()));
        }
        try {
            encryption.addKey(key);
            return key.id();
        } catch (IOException e) {
            throw new RejectedException("the server cannot write to its pki-dir: " + e);
        }
    }
}

package io.trireme.operations.certificates;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.InstantSource;
import java.util.List;

/** The routes of one server's certificates. Both return a {@link CertificateReport}. */
public record CertificateRoutes(ServerConfig config, InstantSource clock) implements Feature {
    /** GET lists them. */
    public static final String CERTIFICATES = "/trireme/v1/certificates";

    /** POST renews them, and needs an administrator. */
    public static final String RENEW = CERTIFICATES + "/renew";

    /** Serves these routes, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case CERTIFICATES, RENEW -> JsonRoute.reply(() -> handle(request));
                    default -> others.handle(request, info, user);
                };
    }

    private CertificateReport handle(ApiRequest request) throws IOException {
        JsonRoute.requireNoBody(request);
        try {
            return switch (request.method() + " " + request.path()) {
                case "GET " + CERTIFICATES ->
                        CertificateReport.read(List.of(config), clock.instant());
                case "POST " + RENEW -> CertificateReport.renew(List.of(config), clock.instant());
                default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
            };
        } catch (FileSystemException e) {
            throw new RejectedException(
                    "the server cannot use its pki-dir (%s); run the command there as root"
                            .formatted(e),
                    e);
        }
    }
}

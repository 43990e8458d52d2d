package io.trireme.apiserver.server;

import static java.util.Objects.requireNonNull;

import io.trireme.apiserver.audit.AuditConfig;
import io.trireme.apiserver.authentication.AuthenticationConfig;
import io.trireme.apiserver.chain.RequestLimits;
import io.trireme.apiserver.http.HttpServerConfig;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The configuration of an API server.
 *
 * @param tokenFile lines {@code token,user,uid,"group1,group2"}
 * @param frontProxy this server's identity towards aggregated API servers, which is published for
 *     them
 */
public record ApiServerConfig(
        HttpServerConfig http,
        RequestLimits limits,
        Optional<Path> tokenFile,
        Optional<FrontProxy> frontProxy,
        AuditConfig audit,
        AuthenticationConfig authentication) {

    /**
     * The front proxy's identity.
     *
     * @param ca the CA of its certificate, PEM
     * @param name the certificate's common name
     */
    public record FrontProxy(Path ca, String name) {}

    public ApiServerConfig {
        requireNonNull(http, "http");
        requireNonNull(limits, "limits");
        requireNonNull(tokenFile, "tokenFile");
        requireNonNull(frontProxy, "frontProxy");
        requireNonNull(audit, "audit");
        requireNonNull(authentication, "authentication");
    }

    /** Without audit, JWT issuers and token webhook. */
    public ApiServerConfig(
            HttpServerConfig http,
            RequestLimits limits,
            Optional<Path> tokenFile,
            Optional<FrontProxy> frontProxy) {
        this(http, limits, tokenFile, frontProxy, AuditConfig.OFF, AuthenticationConfig.NONE);
    }

    public static ApiServerConfig of(HttpServerConfig http) {
        return new ApiServerConfig(http, RequestLimits.DEFAULT, Optional.empty(), Optional.empty());
    }

    public ApiServerConfig withTokenFile(Path tokenFile) {
        return new ApiServerConfig(
                http, limits, Optional.of(tokenFile), frontProxy, audit, authentication);
    }

    public ApiServerConfig withAudit(AuditConfig audit) {
        return new ApiServerConfig(http, limits, tokenFile, frontProxy, audit, authentication);
    }

    public ApiServerConfig withAuthentication(AuthenticationConfig authentication) {
        return new ApiServerConfig(http, limits, tokenFile, frontProxy, audit, authentication);
    }

    public ApiServerConfig withFrontProxy(FrontProxy proxy) {
        return new ApiServerConfig(
                http, limits, tokenFile, Optional.of(proxy), audit, authentication);
    }
}

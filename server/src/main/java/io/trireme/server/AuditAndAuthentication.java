package io.trireme.server;

import io.trireme.apiserver.audit.AuditConfig;
import io.trireme.apiserver.authentication.AuthenticationConfig;
import io.trireme.apiserver.server.ApiServerConfig;
import io.trireme.config.AuditSettings;
import io.trireme.config.AuthenticationSettings;
import io.trireme.config.ServerConfig;

import java.nio.file.Path;
import java.time.Duration;

/** Translates the audit and authentication keys for the API server. */
final class AuditAndAuthentication {
    /** The default log shares the store's disk, whose last free space it must not take. */
    private static final long STORE_RESERVE_BYTES = 256L << 20;

    private AuditAndAuthentication() {}

    static ApiServerConfig addTo(ApiServerConfig api, ServerConfig config) {
        return api.withAudit(audit(config.audit()))
                .withAuthentication(authentication(config.authentication()));
    }

    private static AuditConfig audit(AuditSettings settings) {
        return new AuditConfig(
                settings.policyFile(),
                settings.log().map(file -> log(file, settings)),
                settings.webhookConfig()
                        .map(file ->
                                new AuditConfig.Webhook(
                                        file,
                                        settings.webhookBatchSize(),
                                        settings.webhookBatchWait(),
                                        settings.webhookInitialBackoff())));
    }

    private static AuditConfig.Log log(Path file, AuditSettings settings) {
        return new AuditConfig.Log(
                file,
                (long) settings.logMegabytesMax() << 20,
                settings.logBackupsMax(),
                Duration.ofDays(settings.logDaysMax()),
                settings.logCompress(),
                settings.explicitLog() ? 0 : STORE_RESERVE_BYTES);
    }

    private static AuthenticationConfig authentication(AuthenticationSettings settings) {
        return new AuthenticationConfig(
                settings.configFile(),
                settings.webhookConfig()
                        .map(file ->
                                new AuthenticationConfig.Webhook(
                                        file,
                                        settings.webhookVersion(),
                                        settings.webhookCacheTtl())));
    }
}

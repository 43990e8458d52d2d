package io.trireme.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The {@code authentication-*} keys: JWT issuers and the token webhook. */
public record AuthenticationSettings(
        Optional<Path> configFile,
        Optional<Path> webhookConfig,
        String webhookVersion,
        Duration webhookCacheTtl) {
    static final AuthenticationSettings NONE =
            new AuthenticationSettings(
                    Optional.empty(), Optional.empty(), "v1beta1", Duration.ofMinutes(2));

    static AuthenticationSettings load(Settings settings) {
        String version = settings.text("authentication-token-webhook-version", NONE.webhookVersion);
        if (!version.equals("v1") && !version.equals("v1beta1")) {
            throw new ConfigException(
                    "authentication-token-webhook-version is \"%s\", but must be v1 or v1beta1"
                            .formatted(version));
        }
        return new AuthenticationSettings(
                settings.findPath("authentication-config"),
                settings.findPath("authentication-token-webhook-config-file"),
                version,
                settings.duration(
                        "authentication-token-webhook-cache-ttl",
                        NONE.webhookCacheTtl,
                        Duration.ZERO,
                        Duration.ofDays(1)));
    }
}

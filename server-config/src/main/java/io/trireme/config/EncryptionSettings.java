package io.trireme.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of encryption at rest.
 *
 * @param providerConfig a Kubernetes EncryptionConfiguration
 * @param allowMissingKeys whether the server runs without a key that stored objects need
 */
public record EncryptionSettings(Optional<Path> providerConfig, boolean allowMissingKeys) {
    public static final String PROVIDER_CONFIG = "encryption-provider-config";
    public static final String ALLOW_MISSING_KEYS = "encryption-allow-missing-keys";

    static EncryptionSettings load(Settings settings) {
        return new EncryptionSettings(
                settings.findPath(PROVIDER_CONFIG), settings.flag(ALLOW_MISSING_KEYS));
    }
}

package io.trireme.server;

import io.trireme.api.podsecurity.PodSecurityConfig;
import io.trireme.apiserver.registry.admission.AdmissionConfig;
import io.trireme.apiserver.registry.admission.AdmissionConfigFile;
import io.trireme.apiserver.registry.admission.DefaultTolerations;
import io.trireme.config.AdmissionSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;

import java.nio.file.Path;

/** Translates the admission keys for the API server. */
final class AdmissionWiring {
    private AdmissionWiring() {}

    /**
     * @throws ConfigException if the AdmissionConfiguration cannot be read, or is invalid
     */
    static AdmissionConfig read(ServerConfig config) {
        var failover = config.controllers().failover();
        return new AdmissionConfig(
                new DefaultTolerations(failover.notReadySeconds(), failover.unreachableSeconds()),
                config.admission()
                        .file()
                        .map(AdmissionWiring::podSecurity)
                        .orElse(PodSecurityConfig.DEFAULT),
                config.admission().alwaysPullImages());
    }

    private static PodSecurityConfig podSecurity(Path file) {
        try {
            return AdmissionConfigFile.read(file);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    "%s %s: %s".formatted(AdmissionSettings.FILE, file, e.getMessage()), e);
        }
    }
}

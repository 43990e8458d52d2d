package io.trireme.operations.certificates;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CertificateFiles;
import io.trireme.config.pki.CertificateRenewal;
import io.trireme.config.pki.Issued;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The names of {@code tls-san} in a server's API certificate. None is ever dropped, because
 * kubeconfigs may use it.
 */
public record ApiCertificateNames(ServerConfig config) {
    /**
     * @throws ConfigException if the certificate lacks a name, and this server cannot issue it
     */
    public void requireAddable() throws IOException {
        List<String> missing = missing();
        Optional<String> obstacle = missing.isEmpty() ? Optional.empty() : renewal().findObstacle();
        if (obstacle.isPresent()) {
            throw new ConfigException(
                    "cannot add %1$s to %2$s: %3$s; issue it where its CA's key is, as with `trireme pki --dir DIR --server %4$s=%1$s`, and copy it to the server"
                            .formatted(
                                    String.join(",", missing),
                                    config.apiCertificate(),
                                    obstacle.get(),
                                    config.name()));
        }
    }

    public void addMissing(Instant now) throws IOException {
        List<String> missing = missing();
        if (!missing.isEmpty()) {
            renewal().renew(missing, now);
        }
    }

    private List<String> missing() throws IOException {
        if (config.certificateNames().isEmpty()) {
            return List.of();
        }
        Issued present = Issued.read(config.apiCertificate());
        return config.certificateNames().stream().filter(name -> !present.covers(name)).toList();
    }

    private CertificateRenewal renewal() {
        return new CertificateRenewal(
                CertificateFiles.of(config.pkiDir(), "ca"),
                new CertificateFiles(config.apiCertificate(), config.apiKey()));
    }
}

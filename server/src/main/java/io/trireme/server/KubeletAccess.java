package io.trireme.server;

import io.trireme.apiserver.registry.connect.KubeletConfig;
import io.trireme.apiserver.upstream.AllowedDestinations;
import io.trireme.apiserver.upstream.ClientIdentity;
import io.trireme.apiserver.upstream.UpstreamConfig;
import io.trireme.apiserver.upstream.UpstreamTls;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.OutgoingSettings;
import io.trireme.config.ServerConfig;
import io.trireme.operations.certificates.CertificateRotation;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What the API server needs to call others, from its configuration and its certificates. */
final class KubeletAccess {
    private static final Logger log = LoggerFactory.getLogger(KubeletAccess.class);

    private KubeletAccess() {}

    /**
     * @throws ConfigException the networks are none
     */
    static UpstreamConfig upstream(ServerConfig config) {
        try {
            return UpstreamConfig.defaults()
                    .withAllowed(AllowedDestinations.of(config.outgoing().allowed()));
        } catch (IllegalArgumentException e) {
            throw OutgoingSettings.refused(e);
        }
    }

    /**
     * Kubelets must show a certificate of the cluster's authority, and get this server's own.
     *
     * @throws ConfigException a file is there that cannot be used
     */
    static KubeletConfig kubelets(ServerConfig config, CertificateRotation rotation)
            throws IOException {
        var identity =
                identity("kubelets", config.kubeletCertificate(), config.kubeletKey(), rotation);

        return KubeletConfig.of(
                        UpstreamTls.verifyingByCurrent(
                                () -> rotation.keys().bundle().cas(), identity),
                        UpstreamTls.insecure(identity))
                .withAddressTypes(config.outgoing().kubeletAddressTypes());
    }

    /**
     * Who this server is to aggregated API servers.
     *
     * @throws ConfigException a file is there that cannot be used
     */
    static Optional<ClientIdentity> frontProxy(ServerConfig config, CertificateRotation rotation)
            throws IOException {
        return identity(
                "aggregated API servers",
                config.frontProxyCertificate(),
                config.frontProxyKey(),
                rotation);
    }

    /** A folder of certificates that was made by an older version may have none. */
    private static Optional<ClientIdentity> identity(
            String whom, Path certificate, Path key, CertificateRotation rotation)
            throws IOException {
        if (!Files.exists(certificate) && !Files.exists(key)) {
            log.atInfo()
                    .addKeyValue("file", certificate)
                    .addKeyValue("for", whom)
                    .log(
                            "client certificate is missing, so servers that require one will reject requests; issue it with `trireme pki`");
            return Optional.empty();
        }
        try {
            var identity =
                    new ClientIdentity(
                            Pem.certificates(Files.readAllBytes(certificate)),
                            Pem.privateKey(Files.readAllBytes(key)));
            rotation.onChange(certificate, (chain, newKey, _) -> identity.replace(chain, newKey));
            return Optional.of(identity);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    certificate + " with the key " + key + " holds " + e.getMessage(), e);
        }
    }
}

package io.trireme.deploy.command.setup;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.ClusterPki.ClientFiles;
import io.trireme.config.pki.ImportedPki;
import io.trireme.deploy.command.backup.RestoreKeyOptions;
import io.trireme.protection.importing.Import;
import io.trireme.protection.importing.Omissions;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The options that describe the old cluster to {@code import} and {@code init --import}. */
final class ImportOptions {
    @Option(
            names = "--old-pki",
            paramLabel = "DIR",
            description =
                    "the old cluster's certificates and keys: kubeadm's /etc/kubernetes/pki, or k3s' /var/lib/rancher/k3s/server/tls")
    private Optional<Path> pkiDir = Optional.empty();

    @Option(
            names = RestoreKeyOptions.PROVIDER_CONFIG,
            paramLabel = "FILE",
            description =
                    "the old cluster's EncryptionConfiguration (default for k3s: ../cred/encryption-config.json from --old-pki)")
    private Optional<Path> providerConfig = Optional.empty();

    @Option(
            names = "--etcd-cafile",
            paramLabel = "FILE",
            description = "the CA of a running etcd (default: the one in --old-pki)")
    private Optional<Path> etcdCa = Optional.empty();

    @Option(
            names = "--etcd-certfile",
            paramLabel = "FILE",
            description = "a client certificate for it (default: the old API server's)")
    private Optional<Path> etcdCertificate = Optional.empty();

    @Option(names = "--etcd-keyfile", paramLabel = "FILE", description = "that certificate's key")
    private Optional<Path> etcdKey = Optional.empty();

    @Option(
            names = "--allow-loss",
            description =
                    "go on without the keys, fields, volumes and security settings that cannot be imported")
    private boolean allowLoss;

    boolean isAnyGiven() {
        return allowLoss
                || Stream.of(pkiDir, providerConfig, etcdCa, etcdCertificate, etcdKey)
                        .anyMatch(Optional::isPresent);
    }

    /** Reads the source, and prints the report. */
    Import.Converted read(
            Import work, String source, Map<String, String> settings, Consumer<String> out)
            throws IOException {
        var pki =
                ImportedPki.of(
                        pkiDir.orElseThrow(() ->
                                new ConfigException(
                                        "pass --old-pki with kubeadm's /etc/kubernetes/pki or k3s' /var/lib/rancher/k3s/server/tls")));
        ClientFiles usual = pki.etcdClient();
        var client =
                new ClientFiles(
                        etcdCa.orElse(usual.ca()),
                        etcdCertificate.orElse(usual.certificate()),
                        etcdKey.orElse(usual.key()));
        out.accept("Reading " + source);
        Import.Converted converted =
                work.read(
                        new Import.Request(
                                source,
                                pki,
                                client,
                                providerConfig.or(pki::findEncryptionConfig),
                                settings));
        converted.report().lines().forEach(out);
        return converted;
    }

    /**
     * @throws ConfigException if something would be lost without the operator's consent
     */
    void requireComplete(Import.Converted converted) {
        long lost = converted.report().lost().stream().mapToLong(Omissions.Group::count).sum();
        if (lost > 0 && !allowLoss) {
            throw new ConfigException(
                    "%d of the keys, fields or settings cannot be imported, and nothing was created; remove the causes above, or pass --allow-loss"
                            .formatted(lost));
        }
    }
}

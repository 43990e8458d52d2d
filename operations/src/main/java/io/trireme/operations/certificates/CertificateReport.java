package io.trireme.operations.certificates;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.CertificateRenewal;
import io.trireme.config.pki.Issued;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The certificates in a pki-dir. The components are the fields of a JSON document, which has no
 * key.
 */
public record CertificateReport(
        List<Row> certificates, boolean rotationAwaitsFinish, List<String> warnings) {
    private static final String MANUAL = "manual: ";

    /**
     * One certificate.
     *
     * @param renewal {@code automatic}, or {@code manual} with the reason
     * @param server the server that has the file; empty for a file of this machine
     */
    public record Row(
            String file,
            String subject,
            List<String> names,
            String expires,
            String renewal,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> server) {
        /**
         * @param obstacle the reason why it is not renewed automatically
         */
        public static Row of(Issued certificate, Optional<String> obstacle) {
            return of(certificate, obstacle.map(why -> MANUAL + why).orElse("automatic"));
        }

        private static Row of(Issued certificate, String renewal) {
            return new Row(
                    certificate.file().toString(),
                    certificate.subject(),
                    certificate.names(),
                    certificate.expires().toString(),
                    renewal,
                    Optional.empty());
        }

        public Row on(String name) {
            return new Row(file, subject, names, expires, renewal, Optional.of(name));
        }

        public boolean needsManualRenewal() {
            return renewal.startsWith(MANUAL);
        }
    }

    /** Lists the CAs and certificates of servers that share a pki-dir. */
    public static CertificateReport read(List<ServerConfig> servers, Instant now)
            throws IOException {
        var renewals = renewals(servers);
        var rows = new ArrayList<Row>();
        var warnings = new ArrayList<String>();
        for (Path ca : renewals.stream().map(one -> one.ca().certificate()).distinct().toList()) {
            rows.add(Row.of(Issued.read(ca), "never (CA)"));
        }
        for (var renewal : renewals) {
            Issued certificate = Issued.read(renewal.files().certificate());
            rows.add(Row.of(certificate, renewal.findObstacle()));
            certificate
                    .findInvalidity(now)
                    .ifPresent(reason -> warnings.add(certificate.file() + " " + reason));
        }
        return new CertificateReport(
                rows, CaBundle.awaitsFinish(servers.getFirst().pkiDir()), warnings);
    }

    /** Renews the certificates whose CA's key is here, and lists all but the CAs. */
    public static CertificateReport renew(List<ServerConfig> servers, Instant now)
            throws IOException {
        var rows = new ArrayList<Row>();
        for (var renewal : renewals(servers)) {
            Optional<String> obstacle = renewal.findObstacle();
            rows.add(
                    Row.of(
                            obstacle.isPresent()
                                    ? Issued.read(renewal.files().certificate())
                                    : renewal.renew(List.of(), now),
                            obstacle));
        }
        return new CertificateReport(
                rows, CaBundle.awaitsFinish(servers.getFirst().pkiDir()), List.of());
    }

    private static List<CertificateRenewal> renewals(List<ServerConfig> servers) {
        var renewals =
                servers.stream()
                        .flatMap(server -> CertificateRenewal.of(server).stream())
                        .distinct()
                        .toList();
        if (renewals.isEmpty()) {
            throw new ConfigException(
                    "there are no certificates in " + servers.getFirst().pkiDir());
        }
        return renewals;
    }
}

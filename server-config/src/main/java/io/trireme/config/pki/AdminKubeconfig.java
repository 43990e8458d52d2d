package io.trireme.config.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.pem.Pem;
import io.trireme.config.ServerConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A kubeconfig that has a copy of the administrator's credentials from a pki-dir. */
public record AdminKubeconfig(Path file, ClusterPki.ClientFiles admin) {
    private static final String CA = "certificate-authority-data";
    private static final String CERTIFICATE = "client-certificate-data";
    private static final String KEY = "client-key-data";

    /** The file that {@code init} and {@code join} write beside the pki-dir, if it exists. */
    public static Optional<AdminKubeconfig> find(ServerConfig server) {
        var admin = ClusterPki.admin(server.pkiDir());
        return Optional.of(server.pkiDir().resolveSibling("admin.kubeconfig"))
                .filter(file -> Files.exists(file) && Files.exists(admin.certificate()))
                .map(file -> new AdminKubeconfig(file, admin));
    }

    /** The embedded certificate; empty unless this user can read the file and it is renewable. */
    public Optional<Issued> findCertificate() throws IOException {
        return Files.isReadable(file)
                ? findOwn(read(file)).map(one -> Issued.of(file, Issued.Action.KEPT, one))
                : Optional.empty();
    }

    /** Whether the file's time suggests a renewal. The server's user cannot read its content. */
    public boolean seemsOutdated(Instant now) throws IOException {
        var written = Files.getLastModifiedTime(file);
        return written.compareTo(Files.getLastModifiedTime(admin.certificate())) < 0
                || written.toInstant().isAfter(now.plus(CertificateAuthority.CLOCK_SKEW_MAX));
    }

    /** Returns false, and changes nothing, unless the file is for this cluster's admin alone. */
    public boolean renew() throws IOException {
        String before = read(file);
        if (findOwn(before).isEmpty()) {
            return false;
        }
        String certificate = read(admin.certificate());
        String key = read(admin.key());
        // The server may be between replacing the two files.
        if (!PemFiles.belongTogether(
                Pem.certificates(certificate.getBytes(UTF_8)).getFirst(),
                Pem.privateKey(key.getBytes(UTF_8)))) {
            throw new IOException(admin.key() + " is not the key of " + admin.certificate());
        }
        String after =
                replace(
                        CA,
                        read(admin.ca()),
                        replace(CERTIFICATE, certificate, replace(KEY, key, before)));
        if (!after.equals(before)) {
            DurableFile.write(file, after.getBytes(UTF_8), true);
        }
        return true;
    }

    private Optional<X509Certificate> findOwn(String text) throws IOException {
        if (!Stream.of(CA, CERTIFICATE, KEY)
                        .allMatch(name -> field(name, text).results().count() == 1)
                || Collections.disjoint(
                        embedded(CA, text), PemFiles.readCertificates(admin.ca()))) {
            return Optional.empty();
        }
        var subject = PemFiles.readCertificate(admin.certificate()).getSubjectX500Principal();
        return embedded(CERTIFICATE, text).stream()
                .findFirst()
                .filter(one -> one.getSubjectX500Principal().equals(subject));
    }

    /** Empty if the field holds anything else. */
    private static List<X509Certificate> embedded(String name, String text) {
        try {
            return Pem.certificates(
                    Base64.getMimeDecoder()
                            .decode(
                                    field(name, text)
                                            .results()
                                            .findFirst()
                                            .orElseThrow()
                                            .group(2)));
        } catch (IllegalArgumentException _) {
            return List.of();
        }
    }

    private static Matcher field(String name, String text) {
        return Pattern.compile("(" + name + ":\\h*[\"']?)([A-Za-z0-9+/=]+)").matcher(text);
    }

    private static String replace(String name, String pem, String text) {
        return field(name, text)
                .replaceFirst("$1" + Base64.getEncoder().encodeToString(pem.getBytes(UTF_8)));
    }

    private static String read(Path file) throws IOException {
        return Pem.readText(file);
    }
}

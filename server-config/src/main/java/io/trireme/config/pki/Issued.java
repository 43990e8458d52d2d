package io.trireme.config.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result of a request for a CA or a certificate.
 *
 * @param names the DNS names and IP addresses of a server's certificate
 */
public record Issued(
        Path file,
        Action action,
        String subject,
        List<String> names,
        Instant starts,
        Instant expires) {
    /** The change to the file. */
    public enum Action {
        CREATED,
        RENEWED,
        /** It was another CA's, and a copy of it and its key stays. */
        REPLACED,
        KEPT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Describes the first certificate of a file that is left as it is. */
    public static Issued read(Path file) throws IOException {
        return of(file, Action.KEPT, PemFiles.readCertificate(file));
    }

    static Issued of(Path file, Action action, X509Certificate certificate) {
        return new Issued(
                file,
                action,
                certificate.getSubjectX500Principal().getName(),
                List.copyOf(CertificateAuthority.addressesOf(certificate)),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Whether the certificate is valid for a DNS name or IP address. */
    public boolean covers(String host) {
        String exact = CertificateAuthority.canonical(host);
        String wildcard = exact.replaceFirst("^[^.]+\\.", "*.");
        return names.stream()
                .anyMatch(name -> name.equalsIgnoreCase(exact) || name.equalsIgnoreCase(wildcard));
    }

    /** Why the certificate is not valid at a time, as the rest of a sentence about its file. */
    public Optional<String> findInvalidity(Instant now) {
        String clock = ", and this machine's clock reads " + now.truncatedTo(ChronoUnit.SECONDS);
        if (now.isBefore(starts)) {
            return Optional.of("is not valid before " + starts + clock);
        }
        return now.isBefore(expires)
                ? Optional.empty()
                : Optional.of("expired at " + expires + clock);
    }

    /** One line for the operator. */
    public String line() {
        return "%-8s %-32s until %s  %s"
                        .formatted(
                                action,
                                file.getFileName(),
                                LocalDate.ofInstant(expires, ZoneOffset.UTC),
                                names.isEmpty() ? subject : String.join(", ", names))
                + (action == Action.REPLACED
                        ? " (another CA had signed it; the old pair is in *.replaced-*)"
                        : "");
    }
}

package io.trireme.apiserver.upstream;

import io.trireme.api.io.SslContexts;
import io.trireme.api.pem.PeerCertificates;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The CAs that this machine trusts, from the places where Go programs look for them. */
final class SystemCas {
    private static final Logger LOG = LoggerFactory.getLogger(SystemCas.class);

    /** The bundles of Debian, Red Hat, SUSE and Alpine. The first that exists counts. */
    private static final List<String> BUNDLES =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                    "/etc/ssl/ca-bundle.pem",
                    "/etc/ssl/cert.pem");

    private static final String DIRECTORIES = "/etc/ssl/certs:/etc/pki/tls/certs";

    private SystemCas() {}

    /** The JVM's CAs count too, unless the operator names CAs. A named trust store counts alone. */
    static Set<X509Certificate> load(Map<String, String> environment) {
        if (System.getProperty("javax.net.ssl.trustStore") != null) {
            return ofJvm();
        }
        String bundle = environment.getOrDefault("SSL_CERT_FILE", "");
        String directories = environment.getOrDefault("SSL_CERT_DIR", "");
        var cas = new LinkedHashSet<X509Certificate>();
        var seen = new LinkedHashSet<Path>();
        (bundle.isEmpty()
                        ? BUNDLES.stream().map(Path::of).filter(Files::exists)
                        : Stream.of(Path.of(bundle)))
                .findFirst()
                .ifPresent(file -> cas.addAll(read(file, seen)));
        for (String directory :
                (directories.isEmpty() ? DIRECTORIES : directories).split(":", -1)) {
            files(directory).forEach(file -> cas.addAll(read(file, seen)));
        }
        if (bundle.isEmpty() && directories.isEmpty()) {
            cas.addAll(ofJvm());
        }
        return cas;
    }

    private static List<Path> files(String directory) {
        if (directory.isEmpty() || !Files.isDirectory(Path.of(directory))) {
            return List.of();
        }
        try (var entries = Files.list(Path.of(directory))) {
            return entries.filter(Files::isRegularFile).toList();
        } catch (IOException e) {
            warn(e);
            return List.of();
        }
    }

    /** Skips a file that was read under another name: these directories are full of links. */
    private static List<X509Certificate> read(Path file, Set<Path> seen) {
        try {
            return seen.add(file.toRealPath())
                    ? PeerCertificates.bundle(Files.readAllBytes(file))
                    : List.of();
        } catch (IOException | IllegalArgumentException e) {
            warn(e);
            return List.of();
        }
    }

    private static void warn(Exception failure) {
        LOG.atWarn().addKeyValue("reason", failure.toString()).log("cannot read some system CAs");
    }

    private static Set<X509Certificate> ofJvm() {
        return new LinkedHashSet<>(List.of(SslContexts.trustingJvmCas().getAcceptedIssuers()));
    }
}

package io.trireme.chaos.life.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.check.Observation.CredentialUse;
import io.trireme.client.ApiCall;
import io.trireme.client.tls.TlsContexts;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** The certificates and tokens that a cluster has issued in its life, and whether they work. */
final class Credentials {
    private static final String ACCOUNTS = Ledger.NAMESPACE + "/serviceaccounts";

    /** Each costs a TLS handshake with every server, so only the latest of each sort are tried. */
    private static final int TRIED_MAX = 2;

    private final LifeCluster cluster;
    private final Journal journal;
    private final List<Credential> issued = new ArrayList<>();
    private final List<Credential> revokedUsers = new CopyOnWriteArrayList<>();
    private volatile Duration revokedBefore = Duration.ZERO;

    /**
     * @param certificate in PEM, for which the secret is the key; empty if the secret is a token
     */
    record Credential(String name, Duration issued, Optional<String> certificate, String secret) {
        /**
         * @param ca what the client trusts
         */
        boolean isAcceptedBy(URI server, byte[] ca) throws IOException, InterruptedException {
            SSLContext tls =
                    certificate
                            .map(pem ->
                                    TlsContexts.mutual(
                                            ca, pem.getBytes(UTF_8), secret.getBytes(UTF_8)))
                            .orElseGet(() -> TlsContexts.trusting(ca));
            try (var connection = new Connection(server.getAuthority(), server, tls)) {
                return Eventually.get(() -> {
                    try {
                        return isAcceptedOn(connection);
                    } catch (IOException e) {
                        if (certificate.isEmpty() || !(e.getCause() instanceof SSLException)) {
                            throw e;
                        }
                        requireHandshake(server, ca);
                        return false;
                    }
                });
            }
        }

        private boolean isAcceptedOn(Connection server) throws IOException, InterruptedException {
            ApiCall call = ApiCall.get("/api");
            int status =
                    server.call(
                                    certificate.isPresent()
                                            ? call
                                            : call.withHeader("Authorization", "Bearer " + secret))
                            .status();
            return switch (status) {
                case 200 -> true;
                case 401, 403 -> false;
                default -> throw new IOException("GET /api returned " + status);
            };
        }
    }

    Credentials(LifeCluster cluster, Journal journal) {
        this.cluster = cluster;
        this.journal = journal;
    }

    /** A failed handshake is the rejection of a certificate only if one without it succeeds. */
    private static void requireHandshake(URI server, byte[] ca)
            throws IOException, InterruptedException {
        try (var anonymous =
                new Connection(server.getAuthority(), server, TlsContexts.trusting(ca))) {
            anonymous.call(ApiCall.get("/livez"));
        }
    }

    synchronized void revoke(Duration issuedBefore) {
        revokedBefore = Collections.max(List.of(revokedBefore, issuedBefore));
    }

    void addRevoked(String user, String certificate, String key) {
        revokedUsers.add(
                new Credential(
                        "certificate of " + user, journal.now(), Optional.of(certificate), key));
    }

    /** Requests a token, and copies the administrator's certificate if it is a new one. */
    void issue(Connection server, String occasion) throws IOException, InterruptedException {
        server.ensure(ACCOUNTS, "client");
        JsonNode response =
                server.create(
                        ACCOUNTS + "/client/token", "{\"spec\": {\"expirationSeconds\": 604800}}");
        issued.add(
                new Credential(
                        "token of " + occasion,
                        journal.now(),
                        Optional.empty(),
                        response.requiredAt("/status/token").asString()));
        var certificate = Optional.of(Files.readString(pki("admin.crt")));
        if (issued.stream().noneMatch(earlier -> earlier.certificate().equals(certificate))) {
            issued.add(
                    new Credential(
                            "certificate of " + occasion,
                            journal.now(),
                            certificate,
                            Files.readString(pki("admin.key"))));
        }
    }

    List<Credential> valid() {
        return latest(credential -> !isRevoked(credential));
    }

    private byte[] ca() throws IOException {
        return Files.readAllBytes(pki("ca.crt"));
    }

    /** Presents valid and revoked credentials to every server. */
    void observe() throws IOException, InterruptedException {
        var tried = new ArrayList<>(valid());
        tried.addAll(latest(this::isRevoked));
        revokedUsers.reversed().stream().limit(TRIED_MAX).forEach(tried::add);
        for (var server : cluster.endpoints().servers().entrySet()) {
            for (Credential credential : tried) {
                journal.observe(
                        new CredentialUse(
                                credential.name(),
                                server.getKey(),
                                isRevoked(credential),
                                credential.isAcceptedBy(server.getValue(), ca())));
            }
        }
    }

    private List<Credential> latest(Predicate<Credential> wanted) {
        return issued.reversed().stream()
                .filter(wanted)
                .collect(Collectors.partitioningBy(one -> one.certificate().isPresent()))
                .values()
                .stream()
                .flatMap(sort -> sort.stream().limit(TRIED_MAX))
                .toList();
    }

    private boolean isRevoked(Credential credential) {
        return credential.issued().compareTo(revokedBefore) < 0
                || revokedUsers.contains(credential);
    }

    private Path pki(String file) {
        return cluster.directory().resolve("pki").resolve(file);
    }
}

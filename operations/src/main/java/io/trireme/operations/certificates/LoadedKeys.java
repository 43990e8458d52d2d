package io.trireme.operations.certificates;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.tokens.TokenKeys;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.CertificateFiles;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.RequestSigner;
import io.trireme.controllers.certificates.CertificateSigner;
import io.trireme.controllers.certificates.CertificateTerms;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster CA and the service account key that a server uses, which a rotation changes. */
public final class LoadedKeys {
    private final Path pkiDir;
    private final Reloaded<Ca> ca;
    private Optional<Reloaded<TokenKeys>> tokens = Optional.empty();

    private record Ca(CaBundle bundle, Optional<RequestSigner> signer) {}

    LoadedKeys(ServerConfig config, InstantSource clock) throws IOException {
        this.pkiDir = config.pkiDir();
        var files = CertificateFiles.of(pkiDir, "ca");
        this.ca =
                Reloaded.read(
                        // The signer denies nodes the names in the API's certificate.
                        List.of(files.certificate(), files.key(), config.apiCertificate()),
                        () ->
                                new Ca(
                                        CaBundle.read(pkiDir, clock.instant()),
                                        RequestSigner.find(pkiDir, clock.instant())));
    }

    /** Keeps the issuer's keys equal to their files. Call it before the reloading starts. */
    public void follow(TokenKeys inUse) throws IOException {
        Path key = ClusterPki.tokenKey(pkiDir);
        Path publicKeys = ClusterPki.tokenPublicKeys(pkiDir);
        tokens =
                Optional.of(
                        Reloaded.read(
                                List.of(key, publicKeys),
                                () -> {
                                    inUse.replace(TokenKeys.read(key, publicKeys));
                                    return inUse;
                                }));
    }

    public CaBundle bundle() {
        return ca.get().bundle();
    }

    /** What nodes should follow. */
    public ClusterTrust trust(boolean rotating) {
        CaBundle bundle = bundle();
        return new ClusterTrust(
                bundle.pem(),
                bundle.signerPem(),
                tokens.map(keys -> keys.get().signingKeyId()).orElse(""),
                rotating || bundle.rotated());
    }

    /** Equal on servers that accept the same credentials, whether or not they have the CA's key. */
    String digest() {
        return Sha256.hex(
                bundle().cas().stream()
                                .map(one -> Sha256.hex(one.getPublicKey().getEncoded()))
                                .distinct()
                                .sorted()
                                .collect(Collectors.joining())
                        + tokens.map(keys -> keys.get().signingKeyId()).orElse(""));
    }

    /** Signs with the current key; empty if the server has started without one. */
    public Optional<CertificateSigner> findSigner() {
        return ca.get().signer().map(CurrentSigner::new);
    }

    /** Returns why changed files are not in use, if any. */
    List<String> reload() {
        var all = Stream.<Reloaded<?>>concat(Stream.of(ca), tokens.stream()).toList();
        all.forEach(Reloaded::refresh);
        return all.stream().map(Reloaded::rejection).toList();
    }

    /** If the key's file is removed, the key that the server started with goes on signing. */
    private final class CurrentSigner implements CertificateSigner {
        private final RequestSigner first;

        CurrentSigner(RequestSigner first) {
            this.first = first;
        }

        private RequestSigner current() {
            return ca.get().signer().orElse(first);
        }

        @Override
        public Set<String> apiServerHosts() {
            return current().apiServerHosts();
        }

        @Override
        public Instant validUntil() {
            return current().validUntil();
        }

        @Override
        public String sign(byte[] request, CertificateTerms terms) {
            return current().sign(request, terms);
        }
    }
}

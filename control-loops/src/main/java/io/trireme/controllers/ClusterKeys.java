package io.trireme.controllers;

import static java.util.Objects.requireNonNull;

import io.trireme.controllers.accounttoken.AccountTokenSigner;
import io.trireme.controllers.certificates.CertificateSigner;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The cluster's signers. The private keys stay behind the interfaces, so that no controller can
 * expose or log them.
 *
 * @param certificates the CA of clients and kubelets; without it, approved certificate signing
 *     requests wait for another signer
 * @param tokens the signer of service account tokens; without it, token Secrets stay empty
 * @param cas the PEM of the CAs in use, if they can change while the controllers run
 */
public record ClusterKeys(
        Optional<CertificateSigner> certificates,
        Optional<AccountTokenSigner> tokens,
        Optional<Supplier<String>> cas) {
    public static final ClusterKeys NONE = new ClusterKeys(Optional.empty(), Optional.empty());

    public ClusterKeys {
        requireNonNull(certificates, "certificates");
        requireNonNull(tokens, "tokens");
        requireNonNull(cas, "cas");
    }

    public ClusterKeys(
            Optional<CertificateSigner> certificates, Optional<AccountTokenSigner> tokens) {
        this(certificates, tokens, Optional.empty());
    }
}

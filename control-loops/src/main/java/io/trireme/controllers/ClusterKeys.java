package io.trireme.controllers;

import static java.util.Objects.requireNonNull;

import io.trireme.controllers.accounttoken.AccountTokenSigner;
import io.trireme.controllers.certificates.CertificateSigner;

import java.util.Optional;

/**
 * The cluster's signers. The private keys stay behind the interfaces, so that no controller can
 * expose or log them.
 *
 * @param certificates the CA of clients and kubelets; without it, approved certificate signing
 *     requests wait for another signer
 * @param tokens the signer of service account tokens; without it, token Secrets stay empty
 */
public record ClusterKeys(
        Optional<CertificateSigner> certificates, Optional<AccountTokenSigner> tokens) {
    public static final ClusterKeys NONE = new ClusterKeys(Optional.empty(), Optional.empty());

    public ClusterKeys {
        requireNonNull(certificates, "certificates");
        requireNonNull(tokens, "tokens");
    }
}

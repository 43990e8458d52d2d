package io.trireme.store.etcd;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;

/**
 * The PEM files of the etcd API. Until authentication is enabled, any certificate of this CA may
 * read and write the whole store, and an operator's certificate may do so afterwards too. The CA
 * must therefore sign nothing else.
 *
 * @param authority the certificate of the CA that signs client certificates
 * @param certificate the member's serving certificate, with the names of its hosts
 * @param key the certificate's key, PKCS #8
 */
public record EtcdTls(Path authority, Path certificate, Path key) {
    public EtcdTls {
        requireNonNull(authority, "authority");
        requireNonNull(certificate, "certificate");
        requireNonNull(key, "key");
    }
}

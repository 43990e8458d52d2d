package io.trireme.store.ratis.config;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;

/**
 * PEM files for mutual TLS between members. Any certificate of this CA may write, so the CA must
 * sign only store members.
 *
 * @param authority the CA's certificate
 * @param certificate this member's certificate, for server and client use, with the names of its
 *     hosts
 * @param key the certificate's private key
 */
public record StoreTls(Path authority, Path certificate, Path key) {
    public StoreTls {
        requireNonNull(authority, "authority");
        requireNonNull(certificate, "certificate");
        requireNonNull(key, "key");
    }
}

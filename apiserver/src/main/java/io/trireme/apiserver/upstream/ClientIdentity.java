package io.trireme.apiserver.upstream;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** The client certificate that this server presents to others. It can be replaced at any time. */
public final class ClientIdentity {
    /** A certificate chain, the leaf first, and its key. */
    record Keys(List<X509Certificate> chain, PrivateKey key) {
        Keys {
            chain = List.copyOf(chain);
            if (chain.isEmpty()) {
                throw new IllegalArgumentException("no certificate");
            }
        }
    }

    private volatile Keys keys;

    public ClientIdentity(List<X509Certificate> chain, PrivateKey key) {
        this.keys = new Keys(chain, key);
    }

    /** Presents another certificate on new connections. */
    public void replace(List<X509Certificate> chain, PrivateKey key) {
        keys = new Keys(chain, key);
    }

    Keys keys() {
        return keys;
    }

    /** Never the key. */
    @Override
    public String toString() {
        return keys.chain().getFirst().getSubjectX500Principal().getName();
    }
}

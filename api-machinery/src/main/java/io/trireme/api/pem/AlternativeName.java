package io.trireme.api.pem;

import java.util.Arrays;
import java.util.Optional;

/** A kind of subject alternative name (RFC 5280 §4.2.1.6); the others mean nothing to Go. */
public enum AlternativeName {
    EMAIL(1),
    DNS(2),
    URI(6),
    IP(7);

    private final int tag;

    AlternativeName(int tag) {
        this.tag = tag;
    }

    static Optional<AlternativeName> find(int tag) {
        return Arrays.stream(values()).filter(kind -> kind.tag == tag).findFirst();
    }
}

package io.trireme.node.dns;

import java.util.Optional;

/**
 * A query or a response (RFC 1035 section 4.1).
 *
 * @param flags the header's second word without the response code
 * @param question empty only in a response to a query that could not be read
 */
record Message(int id, int flags, Optional<Question> question, Answer answer, Optional<Edns> edns) {
    static final int HEADER_BYTES = 12;
    static final int BYTES_MAX = 65535;

    /** The largest UDP payload that no ordinary path fragments. */
    static final int UDP_BYTES_MAX = 1232;

    private static final int UDP_BYTES_WITHOUT_EDNS = 512;

    static final int RESPONSE = 0x8000;
    static final int OPCODE = 0x7800;
    static final int AUTHORITATIVE = 0x0400;
    static final int TRUNCATED = 0x0200;
    static final int RECURSION_DESIRED = 0x0100;
    static final int RECURSION_AVAILABLE = 0x0080;
    static final int AUTHENTIC_DATA = 0x0020;
    static final int CHECKING_DISABLED = 0x0010;
    static final int RESPONSE_CODE = 0x000f;

    /** The OPT record (RFC 6891). Its options apply to one hop and are ignored. */
    record Edns(int payloadBytes, int version, boolean dnssecOk) {
        static final int DNSSEC_OK = 0x8000;

        /** Returns the record that this server sends in return, or onwards. */
        Edns own() {
            return new Edns(UDP_BYTES_MAX, 0, dnssecOk);
        }
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    boolean dnssecOk() {
        return edns.isPresent() && edns.get().dnssecOk();
    }

    /** Returns how large the response to this query may be over UDP. */
    int udpLimit() {
        return Math.clamp(
                edns.map(Edns::payloadBytes).orElse(0), UDP_BYTES_WITHOUT_EDNS, UDP_BYTES_MAX);
    }

    Message respond(Answer with) {
        int copied = flags & (OPCODE | RECURSION_DESIRED | CHECKING_DISABLED);
        // Only a client that shows that it knows the AD bit gets it (RFC 6840 section 5.8).
        int own = has(AUTHENTIC_DATA) || dnssecOk() ? with.flags() : with.flags() & ~AUTHENTIC_DATA;
        return new Message(
                id,
                RESPONSE | RECURSION_AVAILABLE | copied | own,
                question,
                with,
                edns.map(Edns::own));
    }
}

package io.trireme.node.dns;

import io.netty.handler.codec.dns.DnsResponseCode;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The response code and the records of a message.
 *
 * @param flags {@link Message#AUTHORITATIVE} and {@link Message#AUTHENTIC_DATA}
 */
record Answer(
        DnsResponseCode code,
        int flags,
        List<ResourceRecord> records,
        List<ResourceRecord> authority,
        List<ResourceRecord> additional) {
    static final Answer EMPTY = of(DnsResponseCode.NOERROR);
    static final Answer SERVER_FAILURE = of(DnsResponseCode.SERVFAIL);

    static Answer of(DnsResponseCode code) {
        return new Answer(code, 0, List.of(), List.of(), List.of());
    }

    /** Returns the answer for an alias, given that this is the answer for its target. */
    Answer behind(ResourceRecord alias) {
        var chain = Stream.concat(Stream.of(alias), records.stream()).toList();
        return new Answer(code, Message.AUTHORITATIVE, chain, authority, additional);
    }

    Answer map(UnaryOperator<ResourceRecord> change) {
        return new Answer(
                code,
                flags,
                records.stream().map(change).toList(),
                authority.stream().map(change).toList(),
                additional.stream().map(change).toList());
    }

    Stream<ResourceRecord> all() {
        return Stream.of(records, authority, additional).flatMap(List::stream);
    }
}

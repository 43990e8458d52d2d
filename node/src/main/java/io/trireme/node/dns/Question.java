package io.trireme.node.dns;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;

import java.util.Locale;

/** The question of a message. The name has the case that the client chose. */
record Question(String name, DnsRecordType type, int dnsClass) {
    Question(String name, DnsRecordType type) {
        this(name, type, DnsRecord.CLASS_IN);
    }

    Question inLowerCase() {
        return new Question(name.toLowerCase(Locale.ROOT), type, dnsClass);
    }
}

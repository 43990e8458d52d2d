package io.trireme.node.dns;

import io.netty.handler.codec.dns.DnsRecordType;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * An immutable record. Names in its data are kept apart from the other bytes, because their
 * compression is valid in one message only.
 */
record ResourceRecord(String name, DnsRecordType type, int dnsClass, long timeToLive, Data data) {
    private static final byte[] NONE = {};

    /** A record's data: bytes, then names, then bytes. */
    @SuppressWarnings("ArrayRecordComponent") // Records are never compared.
    record Data(byte[] before, List<String> names, byte[] after) {
        static Data ofBytes(byte[] bytes) {
            return new Data(bytes, List.of(), NONE);
        }

        static Data ofName(String name) {
            return new Data(NONE, List.of(name), NONE);
        }

        static Data ofService(int weight, int port, String target) {
            byte[] numbers =
                    ByteBuffer.allocate(6)
                            .putShort((short) 0)
                            .putShort((short) weight)
                            .putShort((short) port)
                            .array();
            return new Data(numbers, List.of(target), NONE);
        }
    }

    ResourceRecord withTimeToLive(long seconds) {
        return new ResourceRecord(name, type, dnsClass, seconds, data);
    }
}

package io.trireme.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsRecordType;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes one message within a size limit. Netty's encoder neither compresses names nor truncates;
 * without compression, 512 bytes hold 8 addresses of a headless Service instead of 29.
 */
final class MessageEncoder {
    static final int POINTER = 0xc000;
    static final int LABEL_BYTES_MAX = 63;
    static final int NAME_BYTES_MAX = 255;

    private static final int POINTER_TARGET_MAX = 0x3fff;
    private static final int SUFFIXES_MAX = 48;
    private static final int OPT_BYTES = 11;

    /** The end of a name, from a character on, that stands in the message at an offset. */
    private record Suffix(String name, int from, int offset) {
        boolean isEndOf(String other, int otherFrom) {
            int length = name.length() - from;
            return length == other.length() - otherFrom
                    && ((from == 0 && name.equals(other))
                            || name.regionMatches(true, from, other, otherFrom, length));
        }
    }

    private final ByteBuf out;
    private final int limit;
    private final List<Suffix> suffixes = new ArrayList<>();

    private MessageEncoder(ByteBuf out, int limit) {
        this.out = out;
        this.limit = limit;
    }

    /** Writes to an empty buffer. Every name must be {@linkplain #isValid valid}. */
    static ByteBuf encode(Message message, int bytesMax, ByteBuf out) {
        new MessageEncoder(out, bytesMax - (message.edns().isPresent() ? OPT_BYTES : 0))
                .write(message);
        return out;
    }

    /** Whether a name without escapes fits the format. Decoded names always do. */
    static boolean isValid(String name) {
        return name.length() < NAME_BYTES_MAX
                && Stream.of(name.split("\\.", 0))
                        .allMatch(label -> !label.isEmpty() && label.length() <= LABEL_BYTES_MAX);
    }

    private void write(Message message) {
        Answer answer = message.answer();
        out.writeZero(Message.HEADER_BYTES);
        if (message.question().isPresent()) {
            Question question = message.question().get();
            writeName(question.name(), false);
            out.writeShort(question.type().intValue()).writeShort(question.dnsClass());
        }
        int records = writeWhileFitting(answer.records());
        int authority =
                records < answer.records().size() ? 0 : writeWhileFitting(answer.authority());
        boolean truncated =
                records < answer.records().size() || authority < answer.authority().size();
        int additional = truncated ? 0 : writeAllOrNone(answer.additional());
        int code = answer.code().intValue();
        if (message.edns().isPresent()) {
            Message.Edns edns = message.edns().get();
            out.writeByte(0)
                    .writeShort(DnsRecordType.OPT.intValue())
                    .writeShort(edns.payloadBytes());
            out.writeByte(code >> 4).writeByte(edns.version());
            out.writeShort(edns.dnssecOk() ? Message.Edns.DNSSEC_OK : 0).writeShort(0);
            additional++;
        }
        out.setShort(0, message.id());
        out.setShort(
                2,
                message.flags()
                        | (truncated ? Message.TRUNCATED : 0)
                        | (code & Message.RESPONSE_CODE));
        out.setShort(4, message.question().isPresent() ? 1 : 0);
        out.setShort(6, records).setShort(8, authority).setShort(10, additional);
    }

    /** Additional records are optional, but a client would take a part of them for the whole. */
    private int writeAllOrNone(List<ResourceRecord> records) {
        int start = out.writerIndex();
        if (writeWhileFitting(records) == records.size()) {
            return records.size();
        }
        out.writerIndex(start);
        return 0;
    }

    private int writeWhileFitting(List<ResourceRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            int start = out.writerIndex();
            write(records.get(i));
            if (out.writerIndex() > limit) {
                out.writerIndex(start);
                return i;
            }
        }
        return records.size();
    }

    private void write(ResourceRecord record) {
        writeName(record.name(), true);
        out.writeShort(record.type().intValue()).writeShort(record.dnsClass());
        out.writeInt((int) record.timeToLive()).writeShort(0);
        int start = out.writerIndex();
        out.writeBytes(record.data().before());
        // Only the types of RFC 1035, which end with TXT, may have compressed data (RFC 3597).
        boolean compress = record.type().intValue() <= DnsRecordType.TXT.intValue();
        for (String name : record.data().names()) {
            writeName(name, compress);
        }
        out.writeBytes(record.data().after());
        out.setShort(start - 2, out.writerIndex() - start);
    }

    private void writeName(String name, boolean compress) {
        int from = name.equals(".") ? 1 : 0;
        while (from < name.length()) {
            int known = compress ? offsetOf(name, from) : 0;
            if (known > 0) {
                out.writeShort(POINTER | known);
                return;
            }
            if (suffixes.size() < SUFFIXES_MAX && out.writerIndex() <= POINTER_TARGET_MAX) {
                suffixes.add(new Suffix(name, from, out.writerIndex()));
            }
            from = writeLabel(name, from);
        }
        out.writeByte(0);
    }

    /** Returns 0 if the rest of the name has not been written before. */
    private int offsetOf(String name, int from) {
        for (Suffix suffix : suffixes) {
            if (suffix.isEndOf(name, from)) {
                return suffix.offset();
            }
        }
        return 0;
    }

    /** Returns where the next label begins. */
    private int writeLabel(String name, int from) {
        int start = out.writerIndex();
        out.writeByte(0);
        int at = from;
        while (name.charAt(at) != '.') {
            if (name.charAt(at) == '\\') {
                out.writeByte(Integer.parseInt(name, at + 1, at + 4, 10));
                at += 4;
            } else {
                out.writeByte(name.charAt(at++));
            }
        }
        out.setByte(start, out.writerIndex() - start - 1);
        return at + 1;
    }
}

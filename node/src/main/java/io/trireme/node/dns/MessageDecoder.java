package io.trireme.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a message so that its records can be cached and written again. Netty's record decoder is
 * not enough for that: it alters names with a dot or a non-ASCII byte in a label, and leaves
 * compression pointers in the data of SOA and SRV records.
 */
final class MessageDecoder {
    private static final int POINTERS_MAX = 127;

    private MessageDecoder() {}

    /** Returns empty for a malformed message. The buffer must hold it from index 0. */
    static Optional<Message> decode(ByteBuf in) {
        try {
            return Optional.of(message(in));
        } catch (CorruptedFrameException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private static Message message(ByteBuf in) {
        int id = in.readUnsignedShort();
        int flags = in.readUnsignedShort();
        int questions = in.readUnsignedShort();
        int answers = in.readUnsignedShort();
        int authorities = in.readUnsignedShort();
        int additionals = in.readUnsignedShort();
        require(questions == 1, "not exactly one question");
        var question =
                new Question(
                        name(in),
                        DnsRecordType.valueOf(in.readUnsignedShort()),
                        in.readUnsignedShort());
        if ((flags & Message.RESPONSE) != 0 && (flags & Message.TRUNCATED) != 0) {
            // It may end in the middle of a record, and is asked for again over TCP anyway.
            return new Message(
                    id,
                    flags & ~Message.RESPONSE_CODE,
                    Optional.of(question),
                    Answer.EMPTY,
                    Optional.empty());
        }
        List<ResourceRecord> records = section(in, answers);
        List<ResourceRecord> authority = section(in, authorities);
        List<ResourceRecord> additional = section(in, additionals);
        Optional<ResourceRecord> opt = removeOpt(additional);
        int code =
                (flags & Message.RESPONSE_CODE)
                        | opt.map(one -> (int) (one.timeToLive() >> 24) << 4).orElse(0);
        var answer =
                new Answer(
                        DnsResponseCode.valueOf(code),
                        flags & Message.AUTHENTIC_DATA,
                        records,
                        authority,
                        additional);
        return new Message(
                id,
                flags & ~Message.RESPONSE_CODE,
                Optional.of(question),
                answer,
                opt.map(MessageDecoder::edns));
    }

    private static Optional<ResourceRecord> removeOpt(List<ResourceRecord> additional) {
        ResourceRecord opt = null;
        for (var records = additional.iterator(); records.hasNext(); ) {
            ResourceRecord record = records.next();
            if (record.type().equals(DnsRecordType.OPT)) {
                require(opt == null && record.name().equals("."), "invalid OPT record");
                opt = record;
                records.remove();
            }
        }
        return Optional.ofNullable(opt);
    }

    private static Message.Edns edns(ResourceRecord opt) {
        long bits = opt.timeToLive();
        return new Message.Edns(
                opt.dnsClass(), (int) (bits >> 16) & 0xff, (bits & Message.Edns.DNSSEC_OK) != 0);
    }

    private static List<ResourceRecord> section(ByteBuf in, int count) {
        var records = new ArrayList<ResourceRecord>();
        for (int i = 0; i < count; i++) {
            records.add(record(in));
        }
        return records;
    }

    private static ResourceRecord record(ByteBuf in) {
        String name = name(in);
        var type = DnsRecordType.valueOf(in.readUnsignedShort());
        int dnsClass = in.readUnsignedShort();
        long timeToLive = in.readUnsignedInt();
        int length = in.readUnsignedShort();
        // The view ends with the record, and keeps the indexes that compression pointers use.
        // duplicate() would not: that of a pooled slice has the indexes of the underlying buffer.
        int start = in.readerIndex();
        ByteBuf data = in.slice(0, in.skipBytes(length).readerIndex()).readerIndex(start);
        // The types whose names may be compressed (RFC 3597 section 4), by the layout of their
        // data.
        var parts =
                switch (type.intValue()) {
                    case 2, 3, 4, 5, 7, 8, 9, 12, 39 ->
                            data(data, 0, 1); // NS, CNAME, PTR, DNAME, mail
                    case 6, 14, 17 -> data(data, 0, 2); // SOA, MINFO, RP
                    case 15, 18, 21 -> data(data, 2, 1); // MX, AFSDB, RT
                    case 26 -> data(data, 2, 2); // PX
                    case 33 -> data(data, 6, 1); // SRV
                    default -> data(data, length, 0);
                };
        return new ResourceRecord(name, type, dnsClass, timeToLive, parts);
    }

    private static ResourceRecord.Data data(ByteBuf data, int bytesBefore, int nameCount) {
        byte[] before = ByteBufUtil.getBytes(data.readSlice(bytesBefore));
        var names = new String[nameCount];
        for (int i = 0; i < nameCount; i++) {
            names[i] = name(data);
        }
        return new ResourceRecord.Data(before, List.of(names), ByteBufUtil.getBytes(data));
    }

    private static String name(ByteBuf in) {
        var name = new StringBuilder(64);
        int end = -1;
        int bytes = 1;
        int pointers = 0;
        for (int length = in.readUnsignedByte(); length != 0; length = in.readUnsignedByte()) {
            if (length >= MessageEncoder.POINTER >> 8) {
                int target = (length << 8 | in.readUnsignedByte()) & ~MessageEncoder.POINTER;
                require(
                        target >= Message.HEADER_BYTES
                                && target < in.readerIndex() - 2
                                && ++pointers <= POINTERS_MAX,
                        "invalid compression pointer");
                end = end < 0 ? in.readerIndex() : end;
                in.readerIndex(target);
            } else {
                bytes += length + 1;
                require(
                        length <= MessageEncoder.LABEL_BYTES_MAX
                                && bytes <= MessageEncoder.NAME_BYTES_MAX,
                        "name too long");
                appendLabel(in, length, name);
            }
        }
        if (end >= 0) {
            in.readerIndex(end);
        }
        return name.isEmpty() ? "." : name.toString();
    }

    private static void appendLabel(ByteBuf in, int length, StringBuilder name) {
        for (int i = 0; i < length; i++) {
            int octet = in.readUnsignedByte();
            if (octet > ' ' && octet <= '~' && octet != '.' && octet != '\\') {
                name.append((char) octet);
            } else {
                name.append('\\').append(octet / 100).append(octet / 10 % 10).append(octet % 10);
            }
        }
        name.append('.');
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new CorruptedFrameException(problem);
        }
    }
}

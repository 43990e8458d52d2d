package io.trireme.common.pem;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A reader of consecutive DER elements (X.690), and the functions that write one. Tags have one
 * byte, and lengths at most four.
 */
public final class Der {
    public static final int INTEGER = 0x02;
    public static final int BIT_STRING = 0x03;
    public static final int OCTET_STRING = 0x04;
    public static final int SEQUENCE = 0x30;
    public static final int SET = 0x31;

    /** The constructed element with the context-specific tag [0]. */
    public static final int CONTEXT_0 = 0xa0;

    private static final int OBJECT_ID = 0x06;
    private static final String MALFORMED = "malformed DER";

    private final byte[] data;
    private final int end;
    private int at;

    public Der(byte[] data) {
        this(data, 0, data.length);
    }

    private Der(byte[] data, int from, int end) {
        this.data = data;
        this.at = from;
        this.end = end;
    }

    /**
     * One element.
     *
     * @param content the offset at which its content begins
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Element(byte[] data, int tag, int start, int content, int end) {

        /** The element with its tag and length. */
        public byte[] encoded() {
            return Arrays.copyOfRange(data, start, end);
        }

        public byte[] bytes() {
            return Arrays.copyOfRange(data, content, end);
        }

        public Der inside() {
            return new Der(data, content, end);
        }
    }

    /**
     * Reads the next element.
     *
     * @throws IllegalArgumentException if there is none
     */
    public Element next() {
        int start = at;
        int tag = unsignedByte();
        int length = unsignedByte();
        if (length >= 0x80) {
            int bytes = length - 0x80;
            if (bytes == 0 || bytes > 4) {
                throw new IllegalArgumentException(MALFORMED);
            }
            length = 0;
            for (int i = 0; i < bytes; i++) {
                length = length << 8 | unsignedByte();
            }
        }
        if (length < 0 || length > end - at) {
            throw new IllegalArgumentException(MALFORMED);
        }
        int content = at;
        at += length;
        return new Element(data, tag, start, content, at);
    }

    /**
     * Reads the next element.
     *
     * @throws IllegalArgumentException if there is none, or it has another tag
     */
    public Element next(int tag) {
        var element = next();
        if (element.tag() != tag) {
            throw new IllegalArgumentException(MALFORMED);
        }
        return element;
    }

    public boolean hasNext() {
        return at < end;
    }

    private int unsignedByte() {
        if (at >= end) {
            throw new IllegalArgumentException(MALFORMED);
        }
        return data[at++] & 0xff;
    }

    public static byte[] sequence(byte[]... parts) {
        return element(SEQUENCE, parts);
    }

    /** Encodes an object identifier, given its content in hexadecimal. */
    public static byte[] objectId(String hex) {
        return element(OBJECT_ID, HexFormat.of().parseHex(hex));
    }

    /** Encodes one element whose content is the concatenation of the parts. */
    public static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = Math.max(1, Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8);
        if (length >= 0x80) {
            out.write(0x80 | lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >> (8 * i));
        }
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}

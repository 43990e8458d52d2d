package io.trireme.api.pem;

import java.io.ByteArrayOutputStream;

/** A writer of DER (X.690) elements. */
final class DerWriter {
    private DerWriter() {}

    /** Encodes one element whose content is the concatenation of the parts. */
    static byte[] tagged(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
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

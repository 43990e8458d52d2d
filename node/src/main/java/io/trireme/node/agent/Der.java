package io.trireme.node.agent;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;

/**
 * A writer of the few DER elements (X.690) in a certificate request. The JDK has no public one, and
 * Bouncy Castle would stay in the agent's memory for a job that it does twice a year.
 */
final class Der {
    private Der() {}

    static byte[] sequence(byte[]... content) {
        return element(0x30, content);
    }

    static byte[] objectId(String hex) {
        return element(0x06, HexFormat.of().parseHex(hex));
    }

    static byte[] element(int tag, byte[]... content) {
        byte[] body = concat(content);
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (body.length < 0x80) {
            out.write(body.length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(body.length) / 8;
            out.write(0x80 | lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(body.length >> (8 * i));
            }
        }
        out.writeBytes(body);
        return out.toByteArray();
    }

    static byte[] concat(byte[]... parts) {
        var out = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}

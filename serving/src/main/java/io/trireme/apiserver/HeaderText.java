package io.trireme.apiserver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * Conversion between text and header values. A value in {@link HttpHeaders} has one character for
 * each byte on the wire, and Go programs put UTF-8 there.
 */
public final class HeaderText {
    private HeaderText() {}

    /** The header value that carries a text as UTF-8. */
    public static String encode(String text) {
        return isAscii(text) ? text : new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /** The text of a header value. A value that is not UTF-8 is returned as it is. */
    public static String decode(String value) {
        if (isAscii(value)) {
            return value;
        }
        try {
            ByteBuffer bytes = ISO_8859_1.newEncoder().encode(CharBuffer.wrap(value));
            return UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException _) {
            return value;
        }
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 127) {
                return false;
            }
        }
        return true;
    }
}

package io.trireme.api.names;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.text.GoText;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/** The percent-encoding of URLs (RFC 3986 §2.1). */
final class PercentEncoding {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private PercentEncoding() {}

    /** Whether a character is an ASCII letter, a digit, or one of {@code marks}. */
    static boolean isAlphanumericOr(String marks, int c) {
        return c < 128 && (Character.isLetterOrDigit(c) || marks.indexOf(c) >= 0);
    }

    /**
     * @param escapable the bytes that may be written as escapes
     */
    static byte[] decode(String text, IntPredicate escapable) throws UrlFormatException {
        var decoded = new ByteArrayOutputStream();
        int start = 0;
        for (int at = text.indexOf('%'); at >= 0; at = text.indexOf('%', start)) {
            String escape = text.substring(at, Math.min(at + 3, text.length()));
            if (escape.length() < 3
                    || !escape.chars().skip(1).allMatch(HexFormat::isHexDigit)
                    || !escapable.test(HexFormat.fromHexDigits(escape, 1, 3))) {
                throw new UrlFormatException("invalid URL escape " + GoText.quoted(escape));
            }
            decoded.writeBytes(text.substring(start, at).getBytes(UTF_8));
            decoded.write(HexFormat.fromHexDigits(escape, 1, 3));
            start = at + 3;
        }
        decoded.writeBytes(text.substring(start).getBytes(UTF_8));
        return decoded.toByteArray();
    }

    static String decode(String text) throws UrlFormatException {
        return new String(decode(text, _ -> true), UTF_8);
    }

    /** Escapes all bytes but letters, digits and {@code marks}. */
    static String encode(byte[] bytes, String marks) {
        var text = new StringBuilder();
        for (byte b : bytes) {
            if (isAlphanumericOr(marks, b & 0xff)) {
                text.append((char) b);
            } else {
                text.append('%').append(HEX.toHexDigits(b));
            }
        }
        return text.toString();
    }
}

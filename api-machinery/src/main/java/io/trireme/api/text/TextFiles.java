package io.trireme.api.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;

/** Text as editors save it: UTF-8 or UTF-16, with or without a byte order mark. */
public final class TextFiles {
    private TextFiles() {}

    /**
     * Decodes a file's content, without its byte order mark.
     *
     * @param file the file's name, for the message
     * @throws IOException if it has another encoding; the message names the line
     */
    public static String decodeStrictly(byte[] bytes, String file) throws IOException {
        Charset charset = charset(bytes);
        var text = CharBuffer.allocate(bytes.length);
        boolean malformed =
                charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
        text.flip();
        if (malformed) {
            long line = 1 + text.chars().filter(c -> c == '\n').count();
            throw new IOException(
                    "line %d of %s is not valid %s; save the file as UTF-8"
                            .formatted(line, file, charset));
        }
        return withoutMark(text.toString());
    }

    /** Decodes text, without its byte order mark. Malformed bytes become U+FFFD. */
    public static String decode(byte[] bytes) {
        return withoutMark(new String(bytes, charset(bytes)));
    }

    /** Without a mark, UTF-16 shows in the zero byte of the first character, which is ASCII. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return UTF_8;
        }
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0)) {
            return UTF_16BE;
        }
        return (first == 0xff && second == 0xfe) || (first != 0 && second == 0) ? UTF_16LE : UTF_8;
    }

    private static String withoutMark(String text) {
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }
}

package io.trireme.api.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import tools.jackson.core.JsonParser;

/**
 * Base64 as Go's standard encoding reads it: padded, line ends ignored. The canonical form has no
 * line ends.
 */
final class GoBase64 {
    /** A table, because comparisons would be mispredicted for most digits of a large Secret. */
    private static final boolean[] DIGITS = new boolean[256];

    static {
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
                .chars()
                .forEach(digit -> DIGITS[digit] = true);
    }

    private GoBase64() {}

    static String canonical(String text) {
        return isCanonical(text) ? text : rebuilt(text);
    }

    /**
     * As above, of a parser's current string. A canonical one is copied from the parser's input,
     * because the parser would decode it to chars and copy it twice more.
     */
    static String canonical(JsonParser parser, byte[] input) {
        int start = (int) parser.currentTokenLocation().getByteOffset() + 1;
        int end = afterDigits(input, start);
        for (int padding = 0; padding < 2 && JsonBytes.at(input, end) == '='; padding++) {
            end++;
        }
        if (JsonBytes.at(input, end) == '"' && (end - start) % 4 == 0) {
            return new String(input, start, end - start, ISO_8859_1);
        }
        return canonical(parser.getString());
    }

    private static int afterDigits(byte[] input, int start) {
        int i = start;
        while (i < input.length && DIGITS[input[i] & 0xff]) {
            i++;
        }
        return i;
    }

    private static boolean isCanonical(String text) {
        int end = text.length() - (text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0);
        for (int i = 0; i < end; i++) {
            if (!isDigit(text.charAt(i))) {
                return false;
            }
        }
        return text.length() % 4 == 0;
    }

    private static String rebuilt(String text) {
        StringBuilder digits = new StringBuilder(text.length());
        int padding = 0;
        int paddingAt = -1;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\r' || c == '\n') {
                continue;
            }
            if (c == '=') {
                boolean mayPad = (digits.length() + padding) % 4 >= 2 && padding < 2;
                if (!mayPad) {
                    throw corrupt(i);
                }
                paddingAt = i;
                padding++;
            } else if (!isDigit(c) || padding > 0) {
                boolean unfinished = padding == 1 && digits.length() % 4 == 2;
                throw corrupt(unfinished ? i - 1 : i);
            } else {
                digits.append(c);
            }
        }
        if ((digits.length() + padding) % 4 != 0) {
            throw corrupt(padding > 0 ? paddingAt + 1 : text.length() - digits.length() % 4);
        }
        return digits.append("=".repeat(padding)).toString();
    }

    private static boolean isDigit(char c) {
        return c < DIGITS.length && DIGITS[c];
    }

    private static Unreadable corrupt(int index) {
        return new Unreadable("illegal base64 data at input byte " + index);
    }
}

package io.trireme.api.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;

/**
 * Lays compact JSON out for people, byte for byte as Go's {@code json.MarshalIndent} with two
 * spaces: each field and element on a line of its own, empty objects and lists closed at once, the
 * characters that HTML minds escaped, no line end after the last brace.
 *
 * <p>Works on bytes as they pass, so that a long list is never held as a tree. Indentation can make
 * a deeply nested value hundreds of times as large, so the rest of a piece stays on one line once
 * the piece has used its share.
 */
public final class IndentedJson {
    /** The indentation that a byte of JSON earns. A CRD without descriptions needs about half. */
    public static final int INDENT_PER_BYTE = 8;

    /** The indentation that may be written before it is earned. */
    public static final int INDENT_RESERVE_BYTES = 256 << 10;

    private static final byte[] INDENT = "  ".getBytes(US_ASCII);

    /** Both in UTF-8 E2 80 and one of these: line ends in JavaScript, though not in JSON. */
    private static final int LINE_SEPARATOR_LAST = 0xa8;

    private static final int PARAGRAPH_SEPARATOR_LAST = 0xa9;

    /** The bytes of a string that may end it or need escaping. All others are copied in runs. */
    private static final boolean[] SPECIAL = new boolean[256];

    static {
        for (int special : new int[] {'"', '\\', '<', '>', '&', 0xe2}) {
            SPECIAL[special] = true;
        }
    }

    private final ByteArrayOutputStream out;
    private long indentLeft;
    private int depth;
    private boolean inText;
    private boolean escaped;

    /** The last token opened an object or a list, of which nothing is known yet. */
    private boolean opened;

    public IndentedJson(ByteArrayOutputStream out) {
        this.out = out;
    }

    /** A whole value. */
    public static byte[] of(byte[] json) {
        var out = new ByteArrayOutputStream(json.length * 2);
        new IndentedJson(out).append(json, json.length);
        return out.toByteArray();
    }

    /**
     * Takes the next piece of one well formed value.
     *
     * @param length how many bytes of the buffer count; no piece ends within a character
     */
    public void append(byte[] json, int length) {
        indentLeft = INDENT_RESERVE_BYTES + (long) INDENT_PER_BYTE * length;
        for (int i = 0; i < length; i++) {
            byte one = json[i];
            if (!inText) {
                token(one);
            } else if (isSeparator(json, i, length)) {
                escape(json[i + 2] == (byte) LINE_SEPARATOR_LAST ? "2028" : "2029");
                i += 2;
            } else if (escaped || SPECIAL[one & 0xff]) {
                text(one);
            } else {
                int end = endOfPlainText(json, i, length);
                out.write(json, i, end - i);
                i = end - 1;
            }
        }
    }

    private static int endOfPlainText(byte[] json, int from, int length) {
        int end = from;
        while (end < length && !SPECIAL[json[end] & 0xff]) {
            end++;
        }
        return end;
    }

    private static boolean isSeparator(byte[] json, int at, int length) {
        return json[at] == (byte) 0xe2
                && at + 2 < length
                && json[at + 1] == (byte) 0x80
                && (json[at + 2] == (byte) LINE_SEPARATOR_LAST
                        || json[at + 2] == (byte) PARAGRAPH_SEPARATOR_LAST);
    }

    private void text(byte one) {
        switch (one) {
            case '<' -> escape("003c");
            case '>' -> escape("003e");
            case '&' -> escape("0026");
            default -> out.write(one);
        }
        inText = escaped || one != '"';
        escaped = !escaped && one == '\\';
    }

    private void escape(String digits) {
        out.writeBytes(("\\u" + digits).getBytes(US_ASCII));
    }

    private void token(byte one) {
        switch (one) {
            case ' ', '\t', '\r', '\n' -> {
                // Laid out anew.
            }
            case '{', '[' -> {
                begin();
                out.write(one);
                opened = true;
            }
            case '}', ']' -> {
                if (opened) {
                    opened = false;
                } else {
                    depth--;
                    newLine();
                }
                out.write(one);
            }
            case ',' -> {
                out.write(one);
                newLine();
            }
            case ':' -> {
                out.write(one);
                out.write(' ');
            }
            default -> {
                begin();
                out.write(one);
                inText = one == '"';
            }
        }
    }

    /** What was opened is not empty. */
    private void begin() {
        if (opened) {
            opened = false;
            depth++;
            newLine();
        }
    }

    private void newLine() {
        indentLeft -= (long) depth * INDENT.length;
        if (indentLeft < 0) {
            return;
        }
        out.write('\n');
        for (int i = 0; i < depth; i++) {
            out.writeBytes(INDENT);
        }
    }
}

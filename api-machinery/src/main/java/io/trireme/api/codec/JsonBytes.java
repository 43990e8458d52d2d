package io.trireme.api.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Scans that find the ends of values in JSON without whitespace. They validate nothing: for
 * malformed input they return some position, which may be past the end.
 */
final class JsonBytes {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101_0101_0101_0101L;

    /** Most strings end within this many bytes, before a scan of whole words pays off. */
    private static final int SHORT_BYTES = 48;

    private JsonBytes() {}

    /**
     * The end of a run of ASCII characters that a JSON string holds without escapes. A question
     * mark ends it too, because {@link String#getBytes} writes one for a character that it cannot
     * encode.
     */
    static int afterPlain(byte[] json, int start) {
        int i = start;
        while (i < json.length
                && json[i] >= ' '
                && json[i] != '"'
                && json[i] != '\\'
                && json[i] != '?') {
            if (++i - start == SHORT_BYTES) {
                i = afterPlainWords(json, i);
            }
        }
        return i;
    }

    /** Tests eight bytes at once: a subtraction sets the high bit of a byte that was smaller. */
    private static int afterPlainWords(byte[] json, int start) {
        int i = start;
        for (; i <= json.length - Long.BYTES; i += Long.BYTES) {
            long word = (long) LONGS.get(json, i);
            long controls = word - ONES * ' ';
            long quotes = (word ^ (ONES * '"')) - ONES;
            long backslashes = (word ^ (ONES * '\\')) - ONES;
            long questions = (word ^ (ONES * '?')) - ONES;
            if (((word | controls | quotes | backslashes | questions) & (ONES << 7)) != 0) {
                break;
            }
        }
        return i;
    }

    static int afterValue(byte[] json, int start) {
        return switch (at(json, start)) {
            case '"' -> afterString(json, start);
            case '{', '[' -> afterBrackets(json, start);
            default -> afterLiteral(json, start);
        };
    }

    static int afterString(byte[] json, int quote) {
        int i = afterPlain(json, quote + 1);
        while (i < json.length && json[i] != '"') {
            i = afterPlain(json, i + (json[i] == '\\' ? 2 : 1));
        }
        return i + 1;
    }

    private static int afterBrackets(byte[] json, int open) {
        int depth = 0;
        int i = open;
        do {
            switch (json[i]) {
                case '"' -> i = afterString(json, i) - 1;
                case '{', '[' -> depth++;
                case '}', ']' -> depth--;
                default -> {}
            }
            i++;
        } while (depth > 0 && i < json.length);
        return i;
    }

    /** The end of a number, true, false or null. */
    private static int afterLiteral(byte[] json, int start) {
        int i = start;
        while (Character.isLetterOrDigit(at(json, i)) || ".-+".indexOf(at(json, i)) >= 0) {
            i++;
        }
        return i;
    }

    /** The byte at an index; past the end zero, which no JSON contains. */
    static int at(byte[] json, int index) {
        return index < json.length ? json[index] : 0;
    }
}

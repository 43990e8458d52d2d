package io.trireme.api.codec;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Constant;

/**
 * A text for SnakeYAML's scanner, held whole. SnakeYAML's own reader copies a token again for each
 * 1,024 characters that it grows, which takes seconds for a long line.
 */
final class YamlCharacters extends StreamReader {
    private static final String NAME = "the text";
    private static final int BYTE_ORDER_MARK = 0xFEFF;

    private final int[] codePoints;

    /** The index of the first character that YAML forbids, or -1. */
    private final int forbidden;

    private int index;
    private int line;
    private int column;

    YamlCharacters(String text) {
        super("");
        codePoints = new int[text.codePointCount(0, text.length())];
        int first = -1;
        for (int i = 0, offset = 0; i < codePoints.length; i++) {
            codePoints[i] = text.codePointAt(offset);
            offset += Character.charCount(codePoints[i]);
            if (first < 0 && !isPrintable(codePoints[i])) {
                first = i;
            }
        }
        forbidden = first;
    }

    @Override
    public int peek() {
        return peek(0);
    }

    /** Returns 0 beyond the end. */
    @Override
    public int peek(int ahead) {
        if (forbidden >= 0) {
            throw new ReaderException(
                    NAME, forbidden, codePoints[forbidden], "special characters are not allowed");
        }
        return index + ahead < codePoints.length ? codePoints[index + ahead] : 0;
    }

    @Override
    public String prefix(int length) {
        return new String(codePoints, index, Math.min(length, codePoints.length - index));
    }

    @Override
    public String prefixForward(int length) {
        String passed = prefix(length);
        forward(length);
        return passed;
    }

    @Override
    public void forward() {
        forward(1);
    }

    @Override
    public void forward(int length) {
        int end = Math.min(index + length, codePoints.length);
        while (index < end) {
            int passed = codePoints[index++];
            if (Constant.LINEBR.has(passed) || (passed == '\r' && peek() != '\n')) {
                line++;
                column = 0;
            } else if (passed != BYTE_ORDER_MARK) {
                column++;
            }
        }
    }

    @Override
    public Mark getMark() {
        return new Mark(NAME, index, line, column, codePoints, index);
    }

    @Override
    public int getIndex() {
        return index;
    }

    @Override
    public int getLine() {
        return line;
    }

    @Override
    public int getColumn() {
        return column;
    }

    /** The scanner asks only to limit a document's size, which was done where it was received. */
    @Override
    public int getDocumentIndex() {
        return 0;
    }
}

package io.trireme.api.codec;

import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.tokens.ScalarToken;
import org.yaml.snakeyaml.tokens.Token;

import java.util.function.ObjIntConsumer;

/**
 * A workaround for SnakeYAML, which rejects a tab between two tokens, as in {@code name:<TAB>a}.
 * YAML and Kubernetes allow it.
 */
public final class YamlTabs {
    private YamlTabs() {}

    /** Replaces the tabs between tokens with spaces. Tabs in values and block indentation stay. */
    public static String toSpaces(String text) {
        if (text.indexOf('\t') < 0) {
            return text;
        }
        // SnakeYAML's positions count code points.
        int[] original = text.codePoints().toArray();
        int[] spaced = original.clone();
        boolean indentation = true;
        for (int i = 0; i < spaced.length; i++) {
            switch (spaced[i]) {
                case '\n', '\r' -> indentation = true;
                case '\t' -> spaced[i] = indentation ? '\t' : ' ';
                case ' ', '-', '?' -> {}
                default -> indentation = false;
            }
        }
        spaceFlowIndentation(spaced);
        scan(
                new String(spaced, 0, spaced.length),
                (token, _) -> {
                    if (token instanceof ScalarToken scalar) {
                        restore(scalar, original, spaced);
                    }
                });
        return new String(spaced, 0, spaced.length);
    }

    /** Indentation has no meaning inside braces and brackets, so any blanks may form it. */
    private static void spaceFlowIndentation(int[] text) {
        int[] previousEnd = {0};
        scan(
                new String(text, 0, text.length).replace('\t', ' '),
                (token, depth) -> {
                    for (int i = previousEnd[0];
                            depth > 0 && i < token.getStartMark().getIndex();
                            i++) {
                        text[i] = text[i] == '\t' ? ' ' : text[i];
                    }
                    previousEnd[0] = token.getEndMark().getIndex();
                });
    }

    /** Passes each token with the number of braces and brackets that are open before it. */
    private static void scan(String text, ObjIntConsumer<Token> visitor) {
        var scanner = new YamlScanner(text);
        try {
            // The parser rejects a deeper document, and scanning one is slow.
            while (scanner.depth() <= Json.DEPTH_MAX + 1
                    && !scanner.checkToken(Token.ID.StreamEnd)) {
                int depth = scanner.depth();
                visitor.accept(scanner.getToken(), depth);
            }
        } catch (YAMLException _) {
            // The parser fails at the same place and reports it.
        }
    }

    private static void restore(ScalarToken scalar, int[] original, int[] spaced) {
        int start = scalar.getStartMark().getIndex();
        int end = scalar.getEndMark().getIndex();
        if (scalar.getStyle() == ScalarStyle.LITERAL || scalar.getStyle() == ScalarStyle.FOLDED) {
            // The value begins after the line with the indicator.
            while (start < end && original[start] != '\n' && original[start] != '\r') {
                start++;
            }
        }
        System.arraycopy(original, start, spaced, start, end - start);
    }
}

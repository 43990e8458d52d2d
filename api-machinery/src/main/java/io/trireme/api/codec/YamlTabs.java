package io.trireme.api.codec;

import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.ScalarToken;
import org.yaml.snakeyaml.tokens.Token;

/**
 * A workaround for SnakeYAML, which rejects a tab between two tokens, as in {@code name:<TAB>a}.
 * YAML and Kubernetes allow it.
 */
public final class YamlTabs {
    private YamlTabs() {}

    /** Replaces the tabs between tokens with spaces. Tabs in values and in indentation stay. */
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
        restoreValues(original, spaced);
        return new String(spaced, 0, spaced.length);
    }

    private static void restoreValues(int[] original, int[] spaced) {
        var options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        var scanner =
                new ScannerImpl(new StreamReader(new String(spaced, 0, spaced.length)), options);
        try {
            // The parser rejects a deeper document, and scanning one is slow.
            for (int depth = 0;
                    depth <= Json.DEPTH_MAX + 1 && !scanner.checkToken(Token.ID.StreamEnd); ) {
                Token token = scanner.getToken();
                switch (token.getTokenId()) {
                    case FlowMappingStart, FlowSequenceStart -> depth++;
                    case FlowMappingEnd, FlowSequenceEnd -> depth = Math.max(0, depth - 1);
                    case Scalar -> restore((ScalarToken) token, original, spaced);
                    default -> {}
                }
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

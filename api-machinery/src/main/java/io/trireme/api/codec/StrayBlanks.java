package io.trireme.api.codec;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The check of a YAML file for characters that look like the spaces of its structure. The parser's
 * error would not name them, and a no-break space often causes none.
 */
public final class StrayBlanks {
    private static final Pattern BLANK = Pattern.compile("[\\t\\u00a0\\u2007\\u202f]");
    private static final int NO_ERROR = Integer.MAX_VALUE;

    private static final Pattern SUSPECT =
            Pattern.compile(
                    "(?m)^ *\\t(?=\\h*[^\\s#])|^(?: |- )*+(?:-|[\\w./-]+:)?[\\u00a0\\u2007\\u202f]");

    private StrayBlanks() {}

    /**
     * Describes the first such character outside a value. The message begins with {@code line N: }
     * and quotes nothing, so it is safe for a file with keys.
     */
    public static Optional<String> find(String file) {
        if (!BLANK.matcher(file).find()) {
            return Optional.empty();
        }
        String text = YamlTabs.toSpaces(file);
        return findInStructure(text).or(() -> findCauseOfError(text));
    }

    private static Optional<String> findInStructure(String text) {
        var continued = new BitSet();
        int[] lastScanned = {0};
        YamlTabs.scan(
                text,
                (token, _) -> {
                    var end = token.getEndMark();
                    lastScanned[0] = end.getLine();
                    int first = token.getStartMark().getLine() + 1;
                    continued.set(
                            first, Math.max(first, end.getLine() + (end.getColumn() > 0 ? 1 : 0)));
                });
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            var suspect = SUSPECT.matcher(lines.get(i));
            if (!continued.get(i) && suspect.lookingAt()) {
                return Optional.of(describe(i, suspect.group()));
            }
            // The scanner stops at a syntax error, after which values cannot be recognized.
            if (i > lastScanned[0] + 1 && !lines.get(i).matches(" *(#.*)?")) {
                break;
            }
        }
        return Optional.empty();
    }

    /**
     * Blames the last line with such a character before a syntax error, if spaces cure the error.
     */
    private static Optional<String> findCauseOfError(String text) {
        var lines = new ArrayList<>(text.lines().toList());
        int error = errorLine(lines);
        if (error == NO_ERROR) {
            return Optional.empty();
        }
        for (int i = Math.min(error, lines.size() - 1); i >= 0; i--) {
            var blank = BLANK.matcher(lines.get(i));
            if (blank.find()) {
                String message = describe(i, blank.group());
                lines.set(i, blank.replaceAll(" "));
                return errorLine(lines) > error ? Optional.of(message) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private static int errorLine(List<String> lines) {
        return YamlTrees.findSyntaxErrorLine(String.join("\n", lines)).orElse(NO_ERROR);
    }

    private static String describe(int lineIndex, String found) {
        return "line %d: YAML does not take %s; replace it with spaces"
                .formatted(
                        lineIndex + 1,
                        found.endsWith("\t")
                                ? "a tab as indentation"
                                : "a no-break space as a space");
    }
}

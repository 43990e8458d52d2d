package io.trireme.api.codec;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The check of a YAML file for characters that look like the spaces of its structure. The parser's
 * error would not name them, and a no-break space often causes none.
 */
final class StrayBlanks {
    private static final Pattern SUSPECT =
            Pattern.compile(
                    "(?m)^ *\\t(?=\\h*[^\\s#])|^(?: |- )*+(?:-|[\\w./-]+:)?[\\u00a0\\u2007\\u202f]");

    private StrayBlanks() {}

    /** Describes the first such character outside a value, beginning with {@code line N: }. */
    static Optional<String> find(String file) {
        if (!SUSPECT.matcher(file).find()) {
            return Optional.empty();
        }
        String text = YamlTabs.toSpaces(file);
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
                return Optional.of(
                        "line %d: YAML does not take %s; replace it with spaces"
                                .formatted(
                                        i + 1,
                                        suspect.group().endsWith("\t")
                                                ? "a tab as indentation"
                                                : "a no-break space as a space"));
            }
            // The scanner stops at a syntax error, after which values cannot be recognized.
            if (i > lastScanned[0] + 1 && !lines.get(i).matches(" *(#.*)?")) {
                break;
            }
        }
        return Optional.empty();
    }
}

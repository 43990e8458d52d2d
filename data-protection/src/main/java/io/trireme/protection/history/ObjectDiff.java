package io.trireme.protection.history;

import io.trireme.api.kinds.LineDiff;
import io.trireme.apiserver.YamlText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The difference of two versions of an object, as people read it. An absent one is missing. */
final class ObjectDiff {
    private static final int CHARS_MAX = 64 << 10;
    private static final int CONTEXT_LINES = 3;
    private static final int LINES_MAX = 200_000;
    private static final String TOO_LARGE =
            "@@ this version has too many lines or levels to be compared @@\n";

    /** Tools keep copies of a whole Secret in annotations, as {@code kubectl apply} does. */
    private static final Pattern COPY = Pattern.compile("\\b(data|stringData)[\\\\\"']*\\s*:");

    /** Some compress their copy, such as {@code objectset.rio.cattle.io/applied} of k3s. */
    private static final Pattern COPY_KEY = Pattern.compile("applied|original");

    private ObjectDiff() {}

    static String of(JsonNode before, JsonNode after, boolean hideSecretValues) {
        Optional<List<String>> old =
                findLines(hideSecretValues ? hidden(before, after, "before") : before);
        if (old.isEmpty()) {
            return TOO_LARGE;
        }
        return findLines(hideSecretValues ? hidden(after, before, "after") : after)
                .map(now -> of(old.get(), now))
                .orElse(TOO_LARGE);
    }

    private static String of(List<String> old, List<String> now) {
        String diff = LineDiff.of(old, now);
        if (diff.isEmpty() && !old.equals(now)) {
            diff = ofLongTexts(old, now);
        }
        return diff.length() <= CHARS_MAX
                ? diff
                : diff.substring(0, CHARS_MAX) + "\n@@ the rest of this diff is left out @@\n";
    }

    /** Compares what lies between the common beginning and the common end. */
    private static String ofLongTexts(List<String> before, List<String> after) {
        int start = Math.max(0, commonLines(before, after) - CONTEXT_LINES);
        List<String> old = before.subList(start, before.size());
        List<String> now = after.subList(start, after.size());
        int end = Math.max(0, commonLines(old.reversed(), now.reversed()) - CONTEXT_LINES);
        old = old.subList(0, old.size() - end);
        now = now.subList(0, now.size() - end);
        String diff = LineDiff.of(old, now);
        return "@@ from line "
                + (start + 1)
                + " @@\n"
                + (diff.isEmpty()
                        ? Stream.concat(
                                        old.stream().map(line -> "-" + line + "\n"),
                                        now.stream().map(line -> "+" + line + "\n"))
                                .collect(Collectors.joining())
                        : diff);
    }

    private static int commonLines(List<String> one, List<String> other) {
        int count = 0;
        while (count < Math.min(one.size(), other.size())
                && one.get(count).equals(other.get(count))) {
            count++;
        }
        return count;
    }

    /** Returns nothing if the text would take too much memory. */
    private static Optional<List<String>> findLines(JsonNode object) {
        if (object.isMissingNode()) {
            return Optional.of(List.of());
        }
        ObjectNode shown = DeclaredFields.copyForMetadata(object);
        shown.withObject("/metadata").remove("managedFields");
        return YamlText.findIndented(shown)
                .map(text -> text.lines().limit(LINES_MAX + 1).toList())
                .filter(lines -> lines.size() <= LINES_MAX);
    }

    /** Masks a Secret's values as {@code kubectl diff} does, so that a change still shows. */
    static JsonNode hidden(JsonNode secret, JsonNode other, String side) {
        JsonNode copy = secret.deepCopy();
        for (String field : List.of("/data", "/metadata/annotations")) {
            for (var entry : secret.at(field).properties()) {
                JsonNode counterpart = other.at(field).path(entry.getKey());
                if (field.equals("/data")
                        || COPY_KEY.matcher(entry.getKey()).find()
                        || COPY.matcher(entry.getValue().asString("")).find()) {
                    boolean changed =
                            !counterpart.isMissingNode() && !counterpart.equals(entry.getValue());
                    copy.withObject(field)
                            .put(entry.getKey(), changed ? "(hidden, " + side + ")" : "(hidden)");
                }
            }
        }
        return copy;
    }
}

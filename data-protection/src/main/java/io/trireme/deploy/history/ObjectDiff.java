package io.trireme.deploy.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.kinds.LineDiff;
import io.trireme.apiserver.YamlText;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The difference of two versions of an object, as people read it. An absent one is missing. */
final class ObjectDiff {
    private static final int CHARS_MAX = 64 << 10;
    private static final int CONTEXT_LINES = 3;

    /** Tools keep copies of a whole Secret in annotations, as {@code kubectl apply} does. */
    private static final Pattern COPY = Pattern.compile("\\b(data|stringData)[\\\\\"']*\\s*:");

    /** Some compress their copy, such as {@code objectset.rio.cattle.io/applied} of k3s. */
    private static final Pattern COPY_KEY = Pattern.compile("applied|original");

    private ObjectDiff() {}

    static String of(JsonNode before, JsonNode after, boolean hideSecretValues) {
        List<String> old = lines(hideSecretValues ? hidden(before, after, "before") : before);
        List<String> now = lines(hideSecretValues ? hidden(after, before, "after") : after);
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

    private static List<String> lines(JsonNode object) {
        if (object.isMissingNode()) {
            return List.of();
        }
        JsonNode shown = object.deepCopy();
        shown.withObject("/metadata").remove("managedFields");
        return new String(YamlText.write(shown), UTF_8).lines().toList();
    }

    /** Masks a Secret's values as {@code kubectl diff} does, so that a change still shows. */
    private static JsonNode hidden(JsonNode secret, JsonNode other, String side) {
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

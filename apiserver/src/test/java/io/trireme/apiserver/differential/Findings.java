package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A response as a set of lines that both servers must agree on: the status code, each warning, and
 * each cause of a rejection or each field of the object. Generated values are masked.
 */
final class Findings {
    private static final Pattern GENERATED =
            Pattern.compile(
                    "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"
                            + "|20(?!19|20|21)\\d\\d-\\d\\d-\\d\\dT[0-9:.]+Z"
                            + "|10\\.0\\.0\\.\\d+"
                            + "|(?<=kube-api-access-)\\w{5}"
                            + "|(?<=[nN]odePort = )(?!30001)\\d+");

    private static final List<Accepted> MASKED = masks("masked");
    static final List<Accepted> MASKED_IN_SEQUENCES = masks("maskedInSequences");

    private static final List<JsonNode> SKIPPED =
            Resources.yaml("accepted.yaml").get("skipped").valueStream().toList();

    private Findings() {}

    private static List<Accepted> masks(String section) {
        return Resources.yaml("accepted.yaml")
                .get(section)
                .valueStream()
                .map(Accepted::of)
                .toList();
    }

    /** A documented difference: the matches of a pattern are removed from both servers' lines. */
    record Accepted(Pattern path, Pattern text) {
        static Accepted of(JsonNode entry) {
            return new Accepted(
                    Pattern.compile(entry.path("path").asString("")),
                    Pattern.compile(entry.get("remove").asString(), Pattern.DOTALL));
        }
    }

    /**
     * Whether a difference between the two responses is acceptable: kube-apiserver failed, the case
     * is listed, or both found a common fault in an object that has several.
     */
    static boolean isAccepted(Request request, Response reference, Response response) {
        if (response.status() == 500) {
            return false;
        }
        Set<String> own = of(request, response);
        boolean commonCause =
                of(request, reference).stream()
                        .anyMatch(line -> line.startsWith("cause ") && own.contains(line));
        return reference.status() == 500
                || commonCause
                || SKIPPED.stream()
                        .anyMatch(entry ->
                                finds(entry, "request", request.toString())
                                        && finds(entry, "response", reference.body()));
    }

    static boolean finds(JsonNode entry, String pattern, String text) {
        return Pattern.compile(entry.path(pattern).asString("")).matcher(text).find();
    }

    static SortedSet<String> of(Request request, Response response) {
        var lines = new TreeSet<String>();
        lines.add("status " + response.status());
        response.warnings().forEach(warning -> lines.add("warning " + warning));
        JsonNode body = Json.parse(response.body().getBytes(UTF_8));
        if (response.status() / 100 == 2) {
            addFields("field ", body, lines);
        } else if (body.at("/details/causes").isEmpty()) {
            lines.add("message " + body.path("message").asString(""));
        }
        for (JsonNode cause : body.at("/details/causes")) {
            lines.add(
                    "cause "
                            + cause.path("field").asString("")
                            + ": "
                            + cause.path("message").asString(""));
        }
        return mask(lines, request.path(), MASKED);
    }

    static SortedSet<String> mask(Set<String> lines, String path, List<Accepted> masks) {
        var accepted = masks.stream().filter(one -> one.path.matcher(path).find()).toList();
        var masked = new TreeSet<String>();
        for (String line : lines) {
            String shown = GENERATED.matcher(line).replaceAll("<generated>");
            for (Accepted one : accepted) {
                shown = one.text.matcher(shown).replaceAll("");
            }
            masked.add(shown);
        }
        masked.remove("");
        return masked;
    }

    static void addFields(String path, JsonNode value, SortedSet<String> lines) {
        if (value.isEmpty()) {
            lines.add(path + " = " + value);
        } else if (value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                addFields(path + "[" + i + "]", value.get(i), lines);
            }
        } else {
            value.forEachEntry((name, inner) -> {
                if (!name.equals("resourceVersion") && !name.equals("managedFields")) {
                    addFields(path + "." + name, inner, lines);
                }
            });
        }
    }
}

package io.trireme.apiserver.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupVersion;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.apiserver.HttpHeaders;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Compares answers with recorded ones: status, the headers that say something, and the body. */
final class RecordedAnswer {
    private static final List<String> HEADERS =
            List.of(
                    "Warning",
                    "Content-Type",
                    "Retry-After",
                    "Location",
                    "Allow",
                    "WWW-Authenticate");

    /** More of a name that is generated is cut away before its suffix. */
    private static final int GENERATED_PREFIX_MAX = 58;

    /** Where a part of a difference begins: {@code @@ -116,7 +116,13 @@}. */
    private static final Pattern SPEC_LINE =
            Pattern.compile("(@@ -|(?<=@@ -[\\d,]{1,9}) \\+)(\\d+)");

    private static final int UNSHOWN_LINES = 18;

    private final String topic;
    private final Placeholders placeholders;

    RecordedAnswer(String topic, Placeholders placeholders) {
        this.topic = topic;
        this.placeholders = placeholders;
    }

    ReplayOutcome compare(Transcript.Exchange exchange, TestRegistry.Answer answer) {
        var outcome =
                compareHead(exchange, answer.status(), answer.headers(), answer.body())
                        .and(compareBody(exchange, answer));
        return outcome instanceof ReplayOutcome.Different(var why, _) && placeholders.timeStands()
                ? new ReplayOutcome.Different(why, AnswerPrint.of(answer))
                : outcome;
    }

    /** Compares status and headers; the latter only where the recording has them. */
    ReplayOutcome compareHead(
            Transcript.Exchange exchange, int status, HttpHeaders headers, String body) {
        if (status != exchange.status()) {
            return new ReplayOutcome.Different(
                    "expected " + exchange.status() + " but was " + status + " " + body);
        }
        boolean recorded = exchange.replyHeaders().containsKey("Content-Type");
        for (String name : recorded ? HEADERS : List.of("Warning")) {
            var expected = exchange.replyHeaders().getOrDefault(name, List.of());
            if (!expected.equals(headers.all(name))) {
                return new ReplayOutcome.Different(
                        "header "
                                + name
                                + ": expected "
                                + expected
                                + " but was "
                                + headers.all(name));
            }
        }
        return new ReplayOutcome.Equal();
    }

    private ReplayOutcome compareBody(Transcript.Exchange exchange, TestRegistry.Answer answer) {
        String recorded = exchange.reply().text();
        return switch (exchange.reply().kind()) {
            case "", "unrecorded" -> new ReplayOutcome.Equal();
            case "json" ->
                    compareJson(
                            asShown(withoutChance(exchange)),
                            answer.body(),
                            GoMapOrder.decides(topic, exchange.title())
                                    ? GoMapOrder::settled
                                    : ParserSentences.areIn(recorded)
                                            ? ParserSentences::removed
                                            : UnaryOperator.identity());
            case "hex" -> {
                var expected = ProtobufBodies.masked(HexFormat.of().parseHex(recorded.strip()));
                var actual = ProtobufBodies.masked(answer.bytes());
                yield expected.equals(actual)
                        ? new ReplayOutcome.Equal()
                        : new ReplayOutcome.Different(
                                "expected " + expected + " but was " + actual);
            }
            case "yaml", "text", "exact text" ->
                    compareText(recorded.stripTrailing(), answer.body().stripTrailing());
            case "names of items" -> {
                var names = new ArrayList<String>();
                for (var item : answer.json().path("items")) {
                    names.add(item.at("/metadata/name").asString());
                }
                yield compareText(recorded.strip(), String.join(" ", names));
            }
            case String kind -> new ReplayOutcome.PassedOver("a body of the kind " + kind);
        };
    }

    private ReplayOutcome compareText(String expected, String actual) {
        return placeholders.matches(expected, actual)
                ? new ReplayOutcome.Equal()
                : new ReplayOutcome.Different("expected " + expected + " but was " + actual);
    }

    ReplayOutcome compareJson(String expected, String actual) {
        return compareJson(expected, actual, UnaryOperator.identity());
    }

    /**
     * @param form in which both are compared
     */
    private ReplayOutcome compareJson(
            String expected, String actual, UnaryOperator<JsonNode> form) {
        if (!actual.startsWith("{")) {
            return new ReplayOutcome.Different("no JSON: " + actual);
        }
        var recorded = Json.parse(expected.getBytes(UTF_8));
        placeholders.expectOrder(placeholders.timeStands() && !isCustom(recorded));
        return placeholders
                .difference(
                        form.apply(recorded), form.apply(Json.parse(actual.getBytes(UTF_8))), "")
                .<ReplayOutcome>map(ReplayOutcome.Different::new)
                .orElseGet(ReplayOutcome.Equal::new);
    }

    /** Of custom resources, which are no structs there, Go sorts all fields by their names. */
    private static boolean isCustom(JsonNode body) {
        String version = body.path("object").path("apiVersion").asString("");
        String group =
                GroupVersion.parse(
                                version.isEmpty() ? body.path("apiVersion").asString("") : version)
                        .group();
        return !group.endsWith(".k8s.io")
                && BuiltInKinds.definitions().stream()
                        .noneMatch(definition -> definition.kind().group().equals(group));
    }

    /**
     * Pods of the recorded server had one more source in the volume of their account, which was
     * taken out of the recording; where a difference of specs is quoted, its lines still count.
     */
    private static String asShown(String recorded) {
        return recorded.contains("pod updates may not change fields")
                ? SPEC_LINE
                        .matcher(recorded)
                        .replaceAll(line ->
                                line.group(1) + (Integer.parseInt(line.group(2)) - UNSHOWN_LINES))
                : recorded;
    }

    /** The recorded answer without the five characters that a name was generated with. */
    private static String withoutChance(Transcript.Exchange exchange) {
        String recorded = exchange.reply().text();
        if (!exchange.body().kind().equals("json")
                || !exchange.body().text().contains("\"generateName\"")) {
            return recorded;
        }
        JsonNode body = Json.parse(exchange.body().text().getBytes(UTF_8));
        String prefix = body.at("/metadata/generateName").asString("");
        if (prefix.length() > GENERATED_PREFIX_MAX) {
            prefix = prefix.substring(0, GENERATED_PREFIX_MAX);
        }
        String name = Json.parse(recorded.getBytes(UTF_8)).at("/details/name").asString("");
        return !prefix.isEmpty() && name.startsWith(prefix)
                ? recorded.replace(name, prefix + "<5>")
                : recorded;
    }
}

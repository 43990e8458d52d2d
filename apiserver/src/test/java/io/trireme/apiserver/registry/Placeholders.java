package io.trireme.apiserver.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.registry.object.Trees;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The placeholders of a transcript and what this run has for them: learned from the first answer
 * that shows one, and then held to.
 */
public final class Placeholders {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "<(continue \\{.*?\\}|uid\\d+|rv\\d+|clusterIP\\d+|nodePort\\d+|time-later|time|"
                            + "microtime|5|date|jwt|server|secure-port|key id|base64url"
                            + "|pod\\d+|pod-template-hash|hash"
                            + "|any|PEM CERTIFICATE"
                            + "|base64 of a PEM certificate request[^>]*)>");
    private static final Pattern NODE_PORT = Pattern.compile("\"<(nodePort\\d+)>\"");
    private static final Pattern AGE = Pattern.compile("(\\d+[smhdy]){1,2}");

    /** An Event is named after its object and the time. */
    private static final Pattern EVENT_NAME = Pattern.compile("\\.18[0-9a-f]{14}$");

    private static final Pattern RANDOM_VOLUME = Pattern.compile("kube-api-access-[a-z0-9]{5}");

    /** Of an OpenAPI document, whose descriptions are our own. */
    private static final Pattern DOCUMENT_HASH = Pattern.compile("hash=[0-9A-F]{128}");

    private final Map<String, String> known = new HashMap<>();
    private boolean clockGoes;
    private boolean ordered;

    /** Whether the fields of what is compared next must stand in the recorded order. */
    void expectOrder(boolean expected) {
        ordered = expected;
    }

    /** Owners of fields stand in the order of their times, so in another one each time. */
    void expectTimeToPass() {
        clockGoes = true;
    }

    /** Whether another run answers the same, but for what {@link AnswerPrint} leaves out. */
    boolean timeStands() {
        return !clockGoes;
    }

    private static JsonNode byManager(JsonNode owners) {
        var sorted = new TreeMap<String, JsonNode>();
        owners.forEach(one ->
                sorted.put(
                        one.path("manager").asString("")
                                + one.path("subresource").asString("")
                                + one.path("operation").asString(""),
                        one));
        return JsonNodeFactory.instance.arrayNode().addAll(sorted.values());
    }

    /** This run has a value that no answer showed. */
    public void learn(String name, String value) {
        known.put(name, value);
    }

    /**
     * A recorded request with this run's values.
     *
     * @param unknown finds a value that is not known yet by the placeholder's name
     * @return empty if a value is not known and not to be found
     */
    public Optional<String> fill(String recorded, Function<String, Optional<String>> unknown) {
        var out = new StringBuilder();
        // A number on the wire, a text in the recording.
        var matcher = TOKEN.matcher(NODE_PORT.matcher(recorded).replaceAll("<$1>"));
        while (matcher.find()) {
            String name = matcher.group(1);
            String value;
            if (name.startsWith("continue ")) {
                var json = fill(name.substring("continue ".length()), unknown);
                if (json.isEmpty()) {
                    return Optional.empty();
                }
                value = token(json.get());
            } else if (name.startsWith("base64 of a PEM certificate request")) {
                value = CertificateRequests.base64(name.contains("O=system:masters"));
            } else if (name.equals("time")) {
                value = TestRegistry.NOW.toString();
            } else {
                value = known.get(name);
                if (value == null) {
                    value = unknown.apply(name).orElse(null);
                }
                if (value != null) {
                    known.put(name, value);
                }
            }
            if (value == null) {
                return Optional.empty();
            }
            matcher.appendReplacement(out, Matcher.quoteReplacement(value));
        }
        matcher.appendTail(out);
        return Optional.of(out.toString());
    }

    private static String token(String pythonDict) {
        String json = pythonDict.replace('\'', '"');
        // Revisions are numbers on the wire and texts in the transcript.
        json = json.replaceAll("\"rv\":\"(\\d+)\"", "\"rv\":$1");
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(UTF_8));
    }

    /** The differences, one per line. Placeholders are learned only if there is none. */
    public Optional<String> difference(JsonNode expected, JsonNode actual) {
        return attempt(() -> difference(expected, actual, ""), Optional::isEmpty);
    }

    /** Compares, and forgets what a comparison taught that turned out otherwise. */
    <T> T attempt(Supplier<T> comparison, Predicate<T> equal) {
        var before = Map.copyOf(known);
        var outcome = comparison.get();
        if (!equal.test(outcome)) {
            known.clear();
            known.putAll(before);
        }
        return outcome;
    }

    /** The differences between a response and the recorded one, one per line; empty if none. */
    Optional<String> difference(JsonNode expected, JsonNode actual, String path) {
        var found = new ArrayList<String>();
        compare(expected, actual, path, found);
        return found.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", found));
    }

    private void compare(JsonNode expected, JsonNode actual, String path, List<String> found) {
        if (expected.isObject() && actual.isObject()) {
            compareObjects(expected, actual, path, found);
        } else if (clockGoes && path.endsWith(".managedFields")) {
            compare(byManager(expected), byManager(actual), path + ".byManager", found);
        } else if (expected.isArray() && actual.isArray()) {
            if (expected.size() != actual.size()) {
                found.add(path + " has " + actual.size() + " not " + expected.size() + " elements");
                return;
            }
            for (int i = 0; i < expected.size(); i++) {
                compare(expected.get(i), actual.get(i), path + "[" + i + "]", found);
            }
        } else if (!sameValue(expected, actual, path)) {
            found.add(path + ": expected " + expected + " but was " + actual);
        }
    }

    private void compareObjects(
            JsonNode expected, JsonNode actual, String path, List<String> found) {
        int before = found.size();
        var names = new HashSet<String>();
        for (var field : expected.properties()) {
            // Managed fields name the keys of lists, and so uids.
            String name = fill(field.getKey(), _ -> Optional.empty()).orElse(field.getKey());
            names.add(name);
            if (actual.has(name)) {
                compare(field.getValue(), actual.get(name), path + "." + name, found);
            } else {
                found.add(path + "." + name + " is missing");
            }
        }
        for (var field : actual.properties()) {
            if (!names.contains(field.getKey())) {
                found.add(path + "." + field.getKey() + " is not expected: " + field.getValue());
            }
        }
        if (ordered && found.size() == before) {
            disorder(expected, actual, path).ifPresent(found::add);
        }
    }

    private boolean sameValue(JsonNode expected, JsonNode actual, String path) {
        // The cells of a Table show ages, and no time passes here.
        boolean ages = path.contains(".cells[") && isAge(expected) && isAge(actual);
        boolean texts =
                expected.isString()
                        && (actual.isString() || actual.isNumber())
                        && matches(expected.asString(), actual.asString());
        return ages || texts || Trees.same(expected, actual);
    }

    /** Of names that hold a uid the order is another one each time. */
    private static Optional<String> disorder(JsonNode expected, JsonNode actual, String path) {
        var wanted = List.copyOf(expected.propertyNames());
        var there = List.copyOf(actual.propertyNames());
        return there.equals(wanted) || wanted.stream().anyMatch(name -> TOKEN.matcher(name).find())
                ? Optional.empty()
                : Optional.of(path + " has the order " + there + " not " + wanted);
    }

    private static boolean isAge(JsonNode cell) {
        return AGE.matcher(cell.asString("")).matches();
    }

    /** With placeholders for what the recording shows as it was, though it is another each time. */
    private static String withoutChance(String recorded) {
        String text = RANDOM_VOLUME.matcher(recorded).replaceAll("kube-api-access-<5>");
        text = EVENT_NAME.matcher(text).replaceAll(".<any>");
        return DOCUMENT_HASH.matcher(text).replaceAll("hash=<any>");
    }

    public boolean matches(String expected, String actual) {
        if (expected.startsWith("<continue ")) {
            String json =
                    expected.substring("<continue ".length(), expected.length() - 1)
                            .replace('\'', '"');
            var token = new String(Base64.getUrlDecoder().decode(actual), UTF_8);
            return difference(
                            Json.parse(json.getBytes(UTF_8)), Json.parse(token.getBytes(UTF_8)), "")
                    .isEmpty();
        }
        String text = withoutChance(expected);
        var regex = new StringBuilder();
        var names = new ArrayList<String>();
        int from = 0;
        var matcher = TOKEN.matcher(text);
        while (matcher.find()) {
            regex.append(Pattern.quote(text.substring(from, matcher.start())));
            regex.append("(.+?)");
            names.add(matcher.group(1));
            from = matcher.end();
        }
        regex.append(Pattern.quote(text.substring(from)));
        var found = Pattern.compile(regex.toString(), Pattern.DOTALL).matcher(actual);
        if (!found.matches()) {
            return false;
        }
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            String value = found.group(i + 1);
            boolean numbered =
                    Character.isDigit(name.charAt(name.length() - 1)) && name.length() > 1;
            if (numbered && !value.equals(known.computeIfAbsent(name, _ -> value))) {
                return false;
            }
        }
        return true;
    }
}

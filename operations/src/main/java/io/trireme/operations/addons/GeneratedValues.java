package io.trireme.operations.addons;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.addons.Change.Step;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The search for passwords that a chart generates anew each time.
 *
 * <p>A value is generated if two renderings disagree on it. Names such as {@code password} would
 * miss URLs and configuration files.
 *
 * @param again the second rendering
 * @param regenerate {@code KIND/NAME} or {@code all}
 */
record GeneratedValues(List<Manifest> again, List<String> regenerate) {
    private static final String CERTIFICATE = "-----BEGIN CERTIFICATE-----";
    private static final String PEM = "-----BEGIN [^-]+-----[^-]+-----END [^-]+-----";

    /** Only its salt is random. A generated password that it hashes is found under its own key. */
    private static final String BCRYPT = "\\$2[aby]\\$\\d\\d\\$[./A-Za-z0-9]{53}";

    GeneratedValues {
        for (String id : regenerate) {
            if (id.contains("/") && again.stream().map(GeneratedValues::id).noneMatch(id::equals)) {
                throw new ConfigException(
                        "--regenerate "
                                + id
                                + ": the chart has no such object. Nothing was changed");
            }
        }
    }

    /**
     * Returns a step for each live object whose generated values would be replaced.
     *
     * @throws RejectedException unless the user has asked for all of them
     */
    List<Step> plan(List<Manifest> applied, DynamicClient client, String namespace)
            throws InterruptedException {
        var steps = new ArrayList<Step>();
        var lost = new ArrayList<String>();
        for (Manifest manifest : applied.stream().filter(one -> !again.contains(one)).toList()) {
            JsonNode live = client.find(manifest, namespace).orElse(MissingNode.getInstance());
            String keys =
                    again.stream()
                            .filter(one -> one.written().equals(manifest.written()))
                            .filter(one -> one.file().equals(manifest.file()))
                            .flatMap(it -> replacedKeys(manifest.tree(), it.tree(), live).stream())
                            .collect(Collectors.joining(", "));
            if (!keys.isEmpty()
                    && (regenerate.contains("all") || regenerate.contains(id(manifest)))) {
                steps.add(Step.of("regenerate", manifest.written(), keys));
            } else if (!keys.isEmpty()) {
                lost.add("  %s, from %s: %s".formatted(id(manifest), manifest.file(), keys));
            }
        }
        if (!lost.isEmpty()) {
            throw new RejectedException(
                    "the chart would replace these values with new random ones:\n%s\nPin their current values in the chart's values, or pass --regenerate KIND/NAME to replace them. Nothing was changed"
                            .formatted(String.join("\n", lost)));
        }
        return steps;
    }

    private static String id(Manifest manifest) {
        return manifest.written().kind().toLowerCase(Locale.ROOT) + "/" + manifest.written().name();
    }

    /**
     * The keys of a live Secret or ConfigMap whose values an update would replace with random ones.
     * Certificates, and the private keys beside them, are meant to be renewed.
     */
    static List<String> replacedKeys(JsonNode first, JsonNode second, JsonNode live) {
        Map<String, String> one = values(first);
        Map<String, String> other = values(second);
        Map<String, String> current = values(live);
        one.entrySet().removeAll(other.entrySet());
        boolean renews = one.values().stream().anyMatch(text -> text.contains(CERTIFICATE));
        String harmless = renews ? PEM + "|" + BCRYPT : BCRYPT;
        one.replaceAll((_, text) -> text.replaceAll(harmless, ""));
        other.replaceAll((_, text) -> text.replaceAll(harmless, ""));
        return one.keySet().stream()
                .filter(key -> !current.getOrDefault(key, "").isEmpty())
                .filter(key -> !one.get(key).equals(other.getOrDefault(key, "")))
                .toList();
    }

    private static Map<String, String> values(JsonNode object) {
        var values = new TreeMap<String, String>();
        String kind = object.path("kind").asString("");
        if (kind.equals("Secret") || kind.equals("ConfigMap")) {
            String encoded = kind.equals("Secret") ? "data" : "binaryData";
            for (String field : List.of("binaryData", "data", "stringData")) {
                for (var entry : object.path(field).properties()) {
                    String text = entry.getValue().asString("");
                    values.put(entry.getKey(), field.equals(encoded) ? decode(text) : text);
                }
            }
        }
        return values;
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getMimeDecoder().decode(base64), ISO_8859_1);
        } catch (IllegalArgumentException _) {
            // The API server rejects it with the field's path.
            return base64;
        }
    }
}

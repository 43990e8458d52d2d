package io.trireme.deploy.addons;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.deploy.addons.Change.Step;
import io.trireme.deploy.admin.RejectedException;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The search for passwords that a chart generates anew each time. Pure.
 *
 * <p>A value is generated if two renderings disagree on it. Names such as {@code password} would
 * miss URLs and configuration files.
 */
public final class GeneratedValues {
    private static final String CERTIFICATE = "-----BEGIN CERTIFICATE-----";
    private static final String PEM = "-----BEGIN [^-]+-----[^-]+-----END [^-]+-----";

    /** Only its salt is random. A generated password that it hashes is found under its own key. */
    private static final String BCRYPT = "\\$2[aby]\\$\\d\\d\\$[./A-Za-z0-9]{53}";

    private final RenderedChart again;
    private final List<String> regenerate;
    private final List<String> lost = new ArrayList<>();

    /**
     * @param again the second rendering
     * @param regenerate {@code KIND/NAME} or {@code all}
     */
    public GeneratedValues(RenderedChart again, List<String> regenerate) {
        this.again = again;
        this.regenerate = regenerate;
    }

    /** Returns a step if generated values of the live object would be replaced. */
    Optional<Step> plan(Manifest manifest, JsonNode live) {
        ObjectRef object = manifest.written();
        String id = object.kind().toLowerCase(Locale.ROOT) + "/" + object.name();
        String keys =
                again.manifests().stream()
                        .filter(
                                one ->
                                        one.written().equals(object)
                                                && one.file().equals(manifest.file()))
                        .flatMap(one -> replacedKeys(manifest.tree(), one.tree(), live).stream())
                        .collect(Collectors.joining(", "));
        if (!keys.isEmpty() && !regenerate.contains("all") && !regenerate.contains(id)) {
            lost.add("  %s, from %s: %s".formatted(id, manifest.file(), keys));
        }
        return Optional.of(new Step("regenerate", object.toString(), keys))
                .filter(_ -> !keys.isEmpty());
    }

    boolean isIn(Manifest manifest) {
        return !again.manifests().contains(manifest);
    }

    void requireNoneLost() {
        if (!lost.isEmpty()) {
            throw new RejectedException(
                    "the chart would replace these values with new random ones:\n%s\nPin their current values in the chart's values, or pass --regenerate KIND/NAME to replace them. Nothing was changed"
                            .formatted(String.join("\n", lost)));
        }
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
        return one.keySet().stream()
                .filter(key -> !current.getOrDefault(key, "").isEmpty())
                .filter(
                        key ->
                                !one.get(key)
                                        .replaceAll(harmless, "")
                                        .equals(
                                                other.getOrDefault(key, "")
                                                        .replaceAll(harmless, "")))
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

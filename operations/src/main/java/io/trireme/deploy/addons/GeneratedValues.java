package io.trireme.deploy.addons;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.deploy.addons.Change.Step;
import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.pki.Bcrypt;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rules by which an update keeps the passwords and certificates that a chart has generated.
 * Pure.
 *
 * <p>A field is generated if two renderings disagree on it, and then gets its previous value.
 * Shorter values go first, and are substituted in the longer ones. So a URL or a file that contains
 * a password follows the update, and a new webhook gets the CA that was kept.
 */
final class GeneratedValues {
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN [^-]+-----[^-]+-----END [^-]+-----");
    private static final String POD_METADATA = "template.metadata.";

    private final Bundle given;
    private final String regenerate;
    private final Map<Manifest, ObjectNode> trees = new LinkedHashMap<>();
    private final List<Value> values = new ArrayList<>();
    private final List<Replacement> replacements = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();

    private record Value(Manifest manifest, String path, TextField field, String second) {
        String object() {
            return manifest.written().kind().toLowerCase(Locale.ROOT)
                    + "/"
                    + manifest.written().name();
        }

        /** Such a checksum or time is there to restart pods. */
        boolean restartsPods() {
            return path.contains(POD_METADATA);
        }
    }

    private record Replacement(String first, String second, String result) {}

    /**
     * @param regenerate the value of {@link Change#REGENERATE}, or empty
     */
    GeneratedValues(Bundle given, String regenerate) {
        this.given = given;
        this.regenerate = regenerate;
        var randomNames = new ArrayList<String>();
        for (Manifest second : given.chart().orElseThrow().secondRendering()) {
            given.find(second)
                    .ifPresentOrElse(
                            first -> compare(first, second),
                            () -> randomNames.add(second.written().name()));
        }
        // An object with a random name is a new one each time, and references must follow it.
        values.removeIf(value -> randomNames.contains(value.second().replaceFirst(".*[/ =]", "")));
        values.sort(Comparator.comparingInt(value -> value.field().text().length()));
    }

    private void compare(Manifest first, Manifest second) {
        Map<String, TextField> others = TextField.allOf(second.tree());
        TextField.allOf(trees.computeIfAbsent(first, Manifest::tree))
                .forEach(
                        (path, field) -> {
                            String other = others.getOrDefault(path, field).text();
                            if (!other.equals(field.text())) {
                                values.add(new Value(first, path, field, other));
                            }
                        });
    }

    /** The manifests that have generated fields. */
    Set<Manifest> manifests() {
        return trees.keySet();
    }

    /** The plan's lines, which name fields and never values. */
    List<Step> steps() {
        return steps;
    }

    /**
     * Returns the bundle to store.
     *
     * @param live the existing objects of {@link #manifests}, for fields that are not stored
     * @throws RejectedException if keeping a value would drop a change
     */
    Bundle keep(Optional<Bundle> stored, Map<Manifest, JsonNode> live) {
        var previous = new HashMap<Value, String>();
        for (Value value : values) {
            findPrevious(value, stored, live).ifPresent(text -> previous.put(value, text));
        }
        if (!stored.map(Bundle::valuesDigest).equals(Optional.of(given.valuesDigest()))) {
            values.removeAll(previous.keySet().stream().filter(this::hashesGivenPassword).toList());
        }
        List<Value> data = values.stream().filter(value -> !value.restartsPods()).toList();
        data.stream()
                .filter(previous::containsKey)
                .forEach(value -> keep(value, previous.get(value)));
        data.stream().filter(value -> !previous.containsKey(value)).forEach(this::add);
        if (!regenerate.isEmpty()
                && steps.stream().noneMatch(step -> step.action().equals("regenerate"))) {
            throw new RejectedException(
                    "--regenerate "
                            + regenerate
                            + " matches no value that would be kept. Nothing was changed");
        }
        if (stored.map(GeneratedValues::configuration)
                .equals(Optional.of(configuration(result())))) {
            values.stream()
                    .filter(value -> value.restartsPods() && previous.containsKey(value))
                    .forEach(value -> value.field().setter().accept(previous.get(value)));
        }
        return result();
    }

    private Optional<String> findPrevious(
            Value value, Optional<Bundle> stored, Map<Manifest, JsonNode> live) {
        var sources = new ArrayList<JsonNode>();
        stored.flatMap(old -> old.find(value.manifest())).ifPresent(one -> sources.add(one.tree()));
        if (live.containsKey(value.manifest())) {
            // A hook is not repaired, so the user may have changed its password.
            sources.add(
                    given.hooks().contains(value.manifest()) ? 0 : sources.size(),
                    live.get(value.manifest()));
        }
        return sources.stream()
                .flatMap(object -> Stream.ofNullable(TextField.allOf(object).get(value.path())))
                .map(TextField::text)
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    /** Only its salt is random, so it must follow the user's values. */
    private boolean hashesGivenPassword(Value value) {
        String text = value.field().text();
        return Bcrypt.HASH
                        .matcher(text)
                        .replaceAll("")
                        .equals(Bcrypt.HASH.matcher(value.second()).replaceAll(""))
                && values.stream()
                        .filter(other -> !other.restartsPods())
                        .noneMatch(
                                other ->
                                        Bcrypt.isHashedIn(
                                                text, other.field().text().getBytes(ISO_8859_1)));
    }

    private void keep(Value value, String previous) {
        Replacement known = substitute(value);
        String result = known.result();
        if (!known.first().equals(known.second())) {
            if (regenerate.equals("all")
                    || regenerate.equals(value.object())
                    || (regenerate.equals("certificates") && isPem(result))) {
                step("regenerate", value, "gets a new value");
            } else {
                requireSameSurroundings(value, known, previous);
                step("keep", value, "was generated, and keeps its value");
                result = previous;
            }
            replacements.addFirst(new Replacement(value.field().text(), value.second(), result));
        }
        value.field().setter().accept(result);
    }

    private void add(Value value) {
        Replacement known = substitute(value);
        if (!known.first().equals(known.second())
                && steps.stream().anyMatch(step -> step.action().equals("keep"))) {
            step(
                    "generate",
                    value,
                    "is new; if it is signed by or computed from a kept value, pass --regenerate");
        }
        value.field().setter().accept(known.result());
    }

    /** The two renderings come back equal if all of their differences are known. */
    private Replacement substitute(Value value) {
        String first = value.field().text();
        String second = value.second();
        for (Replacement known : replacements) {
            if (!known.first().isEmpty()
                    && first.contains(known.first())
                    && second.contains(known.second())) {
                first = first.replace(known.first(), known.result());
                second = second.replace(known.second(), known.result());
            }
        }
        return new Replacement(first, second, first);
    }

    private void requireSameSurroundings(Value value, Replacement next, String previous) {
        List<String> lines = lines(next.first());
        List<String> fixed = lines.stream().filter(lines(next.second())::contains).toList();
        List<String> before = lines(previous);
        boolean changed =
                fixed.isEmpty()
                        ? value.manifest().written().hasKind("Secret")
                                && hasOtherWords(next, previous)
                        : before.size() != lines.size() || !before.containsAll(fixed);
        if (changed) {
            throw new RejectedException(
                    "%s: %s has changed, but also holds a generated value. Set that value in the chart's values, or pass --regenerate %s. Nothing was changed"
                            .formatted(value.manifest().written(), value.path(), value.object()));
        }
    }

    /** For one line, such as a URL. Random text rarely shares four characters by chance. */
    private static boolean hasOtherWords(Replacement next, String previous) {
        List<String> fixed =
                words(next.first()).stream().filter(words(next.second())::contains).toList();
        return String.join("", fixed).length() >= 4 && !words(previous).containsAll(fixed);
    }

    private static List<String> words(String text) {
        return List.of(String.join(" ", lines(text)).split("[\\s:@=;,\"]+", -1));
    }

    private static List<String> lines(String text) {
        return PEM.matcher(text).replaceAll("").lines().filter(line -> !line.isBlank()).toList();
    }

    private static boolean isPem(String text) {
        return !text.isBlank() && lines(text).isEmpty();
    }

    private static List<JsonNode> configuration(Bundle bundle) {
        return Stream.concat(bundle.manifests().stream(), bundle.hooks().stream())
                .filter(
                        one ->
                                one.written().hasKind("Secret")
                                        || one.written().hasKind("ConfigMap"))
                .<JsonNode>map(one -> one.tree().without("metadata"))
                .toList();
    }

    private Bundle result() {
        return new Bundle(
                given.namespace(),
                edited(given.manifests()),
                new Bundle.Chart(edited(given.hooks()), List.of(), given.valuesDigest()));
    }

    private List<Manifest> edited(List<Manifest> manifests) {
        return manifests.stream()
                .map(one -> trees.containsKey(one) ? one.with(trees.get(one)) : one)
                .toList();
    }

    private void step(String action, Value value, String remark) {
        steps.add(
                new Step(
                        action,
                        value.manifest().written().toString(),
                        value.path() + " " + remark));
    }
}

package io.trireme.deploy.addons;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** An object that Helm creates only at certain events, with what its annotations say. */
record Hook(Manifest manifest, List<String> events, int weight, List<String> deletePolicies) {
    static final List<String> DELETE = List.of("pre-delete", "post-delete");
    static final String ANNOTATION = "helm.sh/hook";

    static Optional<Hook> find(Manifest manifest) {
        if (!manifest.json().contains(ANNOTATION)) {
            return Optional.empty();
        }
        JsonNode annotations = manifest.tree().at("/metadata/annotations");
        var hook =
                new Hook(
                        manifest,
                        words(annotations.path(ANNOTATION)),
                        annotations.path(ANNOTATION + "-weight").asInt(0),
                        words(annotations.path(ANNOTATION + "-delete-policy")));
        return hook.events.isEmpty() ? Optional.empty() : Optional.of(hook);
    }

    private static List<String> words(JsonNode annotation) {
        return Stream.of(annotation.asString("").toLowerCase(Locale.ROOT).split(",", -1))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** The hooks of the given events, event by event. */
    static List<Hook> of(List<String> events, List<Manifest> manifests) {
        List<Hook> all = manifests.stream().flatMap(one -> find(one).stream()).toList();
        return events.stream()
                .flatMap(event -> all.stream().filter(hook -> hook.events.contains(event)))
                .distinct()
                .toList();
    }

    /** Whether an installation or an upgrade needs it. Any other may erase the chart's data. */
    boolean installs() {
        return events.stream()
                .anyMatch(one -> one.matches("(pre|post)-(install|upgrade)|crd-install"));
    }

    /** Whether it runs to an end, for which the next hook waits. */
    boolean isTask() {
        return manifest.written().hasKind("Job.batch") || manifest.written().hasKind("Pod");
    }
}

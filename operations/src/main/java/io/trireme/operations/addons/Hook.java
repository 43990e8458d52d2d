package io.trireme.operations.addons;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The annotations by which Helm creates an object only at certain events. */
record Hook(List<String> events, int weight, List<String> deletePolicies) {
    static final String ANNOTATION = "helm.sh/hook";

    /** An ordinary object has no events. */
    static Hook of(Manifest manifest) {
        if (!manifest.json().contains(ANNOTATION)) {
            return new Hook(List.of(), 0, List.of());
        }
        JsonNode annotations = manifest.tree().at("/metadata/annotations");
        return new Hook(
                words(annotations.path(ANNOTATION)),
                annotations.path(ANNOTATION + "-weight").asInt(0),
                words(annotations.path(ANNOTATION + "-delete-policy")));
    }

    private static List<String> words(JsonNode annotation) {
        return Stream.of(annotation.asString("").toLowerCase(Locale.ROOT).split(",", -1))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    boolean runsAt(String eventPattern) {
        return events.stream().anyMatch(one -> one.matches(eventPattern));
    }

    /** Whether an installation or an upgrade needs the object. Other hooks may erase data. */
    boolean installs() {
        return events.isEmpty() || runsAt("(pre|post)-(install|upgrade)|crd-install");
    }
}

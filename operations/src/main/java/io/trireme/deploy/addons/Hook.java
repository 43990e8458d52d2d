package io.trireme.deploy.addons;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** An object that Helm creates only at certain events, with what its annotations say. */
record Hook(Manifest manifest, List<String> events, int weight, List<String> deletePolicies) {
    static final String PRE_INSTALL = "pre-install";
    static final String POST_INSTALL = "post-install";
    static final String PRE_UPGRADE = "pre-upgrade";
    static final String POST_UPGRADE = "post-upgrade";
    static final String PRE_DELETE = "pre-delete";
    static final String POST_DELETE = "post-delete";

    private static final String ANNOTATION = "helm.sh/hook";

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

    /** The hooks of an event in Helm's order: by weight, then by name, then as it printed them. */
    static List<Hook> of(String event, List<Manifest> manifests) {
        return manifests.stream()
                .flatMap(one -> find(one).stream())
                .filter(hook -> hook.events.contains(event))
                .sorted(
                        Comparator.comparingInt(Hook::weight)
                                .thenComparing(hook -> hook.manifest.written().name()))
                .toList();
    }

    /** Whether an installation or an upgrade needs it. Any other may erase the chart's data. */
    boolean installs() {
        return Stream.of(PRE_INSTALL, POST_INSTALL, PRE_UPGRADE, POST_UPGRADE, "crd-install")
                .anyMatch(events::contains);
    }

    /** Whether it runs to an end, for which the next hook waits. */
    boolean isTask() {
        return manifest.written().hasKind("Job.batch") || manifest.written().hasKind("Pod");
    }

    /**
     * Whether an object of its name is deleted first. Unlike in Helm, one that holds data is not.
     */
    boolean replaces() {
        return isTask()
                || (!Ownership.holdsData(manifest.written())
                        && (deletePolicies.isEmpty()
                                || deletePolicies.contains("before-hook-creation")));
    }

    boolean isDeletedAfterSuccess() {
        return deletePolicies.contains("hook-succeeded")
                && !Ownership.holdsData(manifest.written());
    }
}

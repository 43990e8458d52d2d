package io.trireme.server.scenarios;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.codec.Json;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * How a pod's imagined containers behave, by the annotations that the recordings' README lists.
 *
 * @param startDelay from the binding until they run
 * @param readyAfter from then until they are ready
 * @param ready whether they become ready at all
 * @param end when and how they end by themselves; empty: never
 * @param termDelay how long they take to end when the pod is deleted
 * @param termCode what they end with then
 */
record PodBehaviour(
        Duration startDelay,
        Duration readyAfter,
        boolean ready,
        Optional<End> end,
        Duration termDelay,
        int termCode) {

    /**
     * @param after since they run
     */
    record End(int exitCode, Duration after) {}

    private static final String INDEX = "batch.kubernetes.io/job-completion-index";
    private static final double END_AFTER = 0.5;

    static PodBehaviour of(Pod pod) {
        var annotations =
                Objects.requireNonNullElse(
                        pod.getMetadata().getAnnotations(), Map.<String, String>of());
        String story = story(annotations);
        return new PodBehaviour(
                seconds(annotations.getOrDefault("test/start-delay", "0.4")),
                seconds(annotations.getOrDefault("test/ready-after", "0.4")),
                !story.equals("never-ready") && !"false".equals(annotations.get("test/ready")),
                end(story.split(":", -1)),
                seconds(annotations.getOrDefault("test/term-delay", "0.6")),
                Integer.parseInt(annotations.getOrDefault("test/term-code", "0")));
    }

    private static String story(Map<String, String> annotations) {
        String usual = annotations.getOrDefault("test/behaviour", "run");
        String byIndex = annotations.getOrDefault("test/by-index", "{}");
        return Json.parse(byIndex.getBytes(StandardCharsets.UTF_8))
                .path(annotations.getOrDefault(INDEX, ""))
                .asString(usual);
    }

    private static Optional<End> end(String[] words) {
        return switch (words[0]) {
            case "run", "never-ready" -> Optional.empty();
            case "succeed" -> Optional.of(new End(0, seconds(words[1])));
            case "fail" ->
                    Optional.of(
                            new End(
                                    Integer.parseInt(words[1]),
                                    words.length > 2 ? seconds(words[2]) : seconds(END_AFTER)));
            case String unknown ->
                    throw new IllegalArgumentException("no scenario has asked for " + unknown);
        };
    }

    private static Duration seconds(String text) {
        return seconds(Double.parseDouble(text));
    }

    private static Duration seconds(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1000));
    }
}

package io.trireme.server.scenarios;

import io.trireme.server.scenarios.Witness.Sight;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which of this run's names stand for a recording's: {@code web-<rs1>} is the first ReplicaSet of
 * {@code web} on both sides. Pods come in no certain order, so the random end of their names is
 * {@value #SOME_POD}, but of those that a request names. One thread uses it.
 */
final class Names {
    static final String SOME_POD = "*";

    /** Which pod it was, when no request says so. */
    static final Pattern POD = Pattern.compile("<pod\\d+>");

    private static final Pattern GENERATED = Pattern.compile("(.*?)(<(?:rs|rev|min|slice)\\d+>)");
    private static final Pattern REPLICA_SET = Pattern.compile("[a-z0-9][a-z0-9.-]*-<rs\\d+>");
    private static final Pattern RANDOM = Pattern.compile("[a-z0-9]{5}");
    private static final Pattern PLACEHOLDER = Pattern.compile("<[a-z]+\\d+>");

    private final RecordedScenario scenario;
    private final Witness witness;

    /** By placeholder. */
    private final Map<String, String> known = new LinkedHashMap<>();

    /** Generated names of pods, with what stands for their random end. */
    private final Map<String, String> pods = new LinkedHashMap<>();

    Names(RecordedScenario scenario, Witness witness) {
        this.scenario = scenario;
        this.witness = witness;
    }

    /** From now on a placeholder stands for this. */
    void know(String placeholder, String value) {
        known.put(placeholder, value);
    }

    /** Looks at what has come since the last time. */
    void learn() {
        var recorded = new LinkedHashSet<String>();
        scenario.all(Recorded.Change.class)
                .filter(change -> change.type().equals("ADDED"))
                .forEach(change -> recorded.add(change.object()));
        recorded.addAll(mentionedSets(scenario));
        var next = new HashMap<String, Integer>();
        for (String object : recorded) {
            var name = GENERATED.matcher(object);
            if (name.matches()) {
                String prefix = name.group(1);
                var ours = withPrefix(prefix);
                int index = next.merge(prefix, 1, Integer::sum) - 1;
                if (index < ours.size()) {
                    known.putIfAbsent(name.group(2), ours.get(index));
                }
            }
        }
        learnPods();
    }

    /** ReplicaSets that conditions and events name, in recordings that don't show them too. */
    static Set<String> mentionedSets(RecordedScenario scenario) {
        return Stream.concat(
                        scenario.all(Recorded.Change.class)
                                .flatMap(change -> change.fields().stream()),
                        scenario.events().stream())
                .flatMap(text -> REPLICA_SET.matcher(text).results())
                .map(name -> "ReplicaSet/" + name.group())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The ends of this run's names that begin so, in the order of their coming. */
    private List<String> withPrefix(String object) {
        String kind = object.substring(0, object.indexOf('/'));
        String prefix = object.substring(kind.length() + 1);
        var ends = new LinkedHashSet<String>();
        for (var sight : witness.of(kind)) {
            String name = sight.name();
            if (isHere(sight)
                    && name.startsWith(prefix)
                    && name.indexOf('-', prefix.length()) < 0) {
                ends.add(name.substring(prefix.length()));
            }
        }
        return new ArrayList<>(ends);
    }

    boolean isHere(Sight sight) {
        return sight.namespace().equals(scenario.namespace()) || sight.namespace().isEmpty();
    }

    /** A recorded text with this run's names; a pod is chosen when it is named first. */
    String fill(String recorded) {
        learn();
        var pod = Pattern.compile("([\\w<>.-]*)(<pod\\d+>)").matcher(recorded);
        while (pod.find()) {
            if (!known.containsKey(pod.group(2))) {
                known.put(pod.group(2), choosePod(pod.group(1), pod.group(2)));
            }
        }
        return fillKnown(recorded);
    }

    /** As {@link #fill}, but what stands for nothing yet stays as it is. */
    String fillKnown(String recorded) {
        return PLACEHOLDER
                .matcher(recorded)
                .replaceAll(one ->
                        Matcher.quoteReplacement(known.getOrDefault(one.group(), one.group())));
    }

    /** One that no request named before; on the recorded node if there is one. */
    private String choosePod(String prefix, String placeholder) {
        String begin = fill(prefix);
        String object = "Pod/" + prefix + placeholder;
        var node =
                scenario.all(Recorded.Change.class)
                        .filter(change -> change.object().equals(object))
                        .flatMap(change -> change.fields().stream())
                        .flatMap(fields -> Stream.of(fields.split("; ", -1)))
                        .filter(field -> field.startsWith("spec.nodeName = "))
                        .map(field -> field.replaceFirst("^[^\"]*\"([^\"]*)\".*$", "$1"))
                        .findFirst();
        var free =
                witness.present("Pod").stream()
                        .filter(this::isHere)
                        .filter(pod -> !pod.object().at("/metadata").has("deletionTimestamp"))
                        .filter(pod -> pod.name().startsWith(begin))
                        .filter(pod -> !known.containsValue(pod.name().substring(begin.length())))
                        .toList();
        return free.stream()
                .filter(pod -> Optional.of(nodeOf(pod)).equals(node))
                .findFirst()
                .or(() -> free.stream().findFirst())
                .map(pod -> pod.name().substring(begin.length()))
                .orElse("none");
    }

    private static String nodeOf(Sight pod) {
        return pod.object().at("/spec/nodeName").asString("");
    }

    /** A text of this run with the recording's names, as far as they were {@link #learn}ed. */
    String mask(String text) {
        String masked = text;
        for (var pod : pods.entrySet()) {
            masked = masked.replace(pod.getKey(), pod.getValue());
        }
        for (var one : known.entrySet()) {
            if (!POD.matcher(one.getKey()).matches()) {
                masked = masked.replace(one.getValue(), one.getKey());
            }
        }
        return masked;
    }

    /** Generated names only; the hash in them is masked as others are. */
    private void learnPods() {
        for (var pod : witness.of("Pod")) {
            String begin = pod.object().at("/metadata/generateName").asString("");
            String end = pod.name().substring(Math.min(begin.length(), pod.name().length()));
            // A StatefulSet's pods have a generateName, too, but end in a number.
            if (!begin.isEmpty() && RANDOM.matcher(end).matches() && isHere(pod)) {
                pods.put(pod.name(), begin + placeholderOf(end));
            }
        }
    }

    /** The placeholders of pods that stand for one, without their brackets. */
    List<String> chosen() {
        return known.keySet().stream()
                .filter(one -> POD.matcher(one).matches())
                .map(one -> one.substring(1, one.length() - 1))
                .toList();
    }

    private String placeholderOf(String podSuffix) {
        return known.entrySet().stream()
                .filter(one -> one.getValue().equals(podSuffix))
                .filter(one -> POD.matcher(one.getKey()).matches())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(SOME_POD);
    }

    /** The pods that requests name, and those of a note's "one pod": the next that changes. */
    static Set<String> chosenPods(RecordedScenario scenario) {
        var chosen = new LinkedHashSet<String>();
        boolean next = false;
        for (var step : scenario.history()) {
            boolean meant = next;
            String name =
                    switch (step) {
                        case Recorded.Request request -> request.name();
                        case Recorded.Change change when meant -> change.name();
                        case Recorded.Change _, Recorded.Answer _, Recorded.Note _ -> "";
                    };
            POD.matcher(name).results().forEach(one -> chosen.add(one.group()));
            next = step instanceof Recorded.Note note && note.text().contains("of one pod");
        }
        return chosen;
    }
}

package io.trireme.server.scenarios;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * How far the recorded cluster had come when a request found it at rest: the numbers and phases in
 * the status of each object. Who recorded waited for that, so the replay does too.
 *
 * @param statuses by kind and name as recorded, then by field
 */
record Milestone(SortedMap<String, SortedMap<String, String>> statuses) {
    /** Between the last change and a request, if the cluster was at rest; in seconds. */
    private static final double REST = 0.7;

    private static final Pattern STATUS =
            Pattern.compile("status\\.(\\w+) (?:= (\\d+|\"\\w+\")|(removed)).*");

    /** Of what is deeper only that it is there. */
    private static final Pattern DEEPER = Pattern.compile("status\\.(\\w+)[.\\[].* = .*");

    private static final Pattern DEEPER_GONE = Pattern.compile("status\\.\\w+[.\\[].* removed .*");
    private static final Pattern PHASE = Pattern.compile("phase = (\"\\w+\").*");
    private static final String GONE = "gone";
    private static final String THERE = "there";

    /**
     * @param index of a request in the history
     * @return empty if the cluster was busy
     */
    static Optional<Milestone> before(List<Recorded> history, int index) {
        var earlier =
                history.subList(0, index).stream()
                        .filter(Recorded.Change.class::isInstance)
                        .map(Recorded.Change.class::cast)
                        .toList();
        // What an earlier request did is seen after it, so behind the last request is no rest yet.
        boolean answered = index > 0 && history.get(index - 1) instanceof Recorded.Change;
        if (!answered || history.get(index).at() - earlier.getLast().at() < REST) {
            return Optional.empty();
        }
        var statuses = new TreeMap<String, SortedMap<String, String>>();
        for (var change : earlier) {
            var fields = statuses.computeIfAbsent(change.object(), _ -> new TreeMap<>());
            if (change.type().equals("DELETED")) {
                fields.clear();
                fields.put(GONE, "");
                continue;
            }
            fields.remove(GONE);
            change.fields().stream()
                    .flatMap(line -> List.of(line.split("; ", -1)).stream())
                    .forEach(field -> read(field, fields));
        }
        return Optional.of(new Milestone(statuses));
    }

    private static void read(String field, Map<String, String> fields) {
        var status = STATUS.matcher(field);
        var deeper = DEEPER.matcher(field);
        var phase = PHASE.matcher(field);
        if (field.startsWith("status.observedGeneration")) {
            return; // It counts the steps of a rollout, which chance decides.
        }
        if (status.matches()) {
            fields.put(status.group(1), status.group(3) == null ? status.group(2) : "");
        } else if (DEEPER_GONE.matcher(field).matches()) {
            fields.remove(field.split("[.\\[]", -1)[1]);
        } else if (deeper.matches()) {
            fields.put(deeper.group(1), THERE);
        } else if (phase.matches()) {
            fields.put("phase", phase.group(1));
        }
    }

    /** The first thing that is not as it was; pods without a certain name are not looked at. */
    Optional<String> missing(Witness witness, Names names) {
        names.learn();
        for (var entry : statuses.entrySet()) {
            String name = names.fillKnown(entry.getKey());
            if (name.contains("<")) {
                continue;
            }
            String kind = name.substring(0, name.indexOf('/'));
            var object =
                    witness.present(kind).stream()
                            .filter(names::isHere)
                            .filter(one -> name.equals(kind + "/" + one.name()))
                            .findFirst();
            for (var field : entry.getValue().entrySet()) {
                String now = object.map(one -> value(one.object(), field.getKey())).orElse(GONE);
                boolean reached =
                        field.getKey().equals(GONE)
                                ? object.isEmpty()
                                : now.equals(field.getValue());
                if (!reached) {
                    return Optional.of(name + " " + field + " but " + now);
                }
            }
        }
        return Optional.empty();
    }

    private static String value(JsonNode object, String field) {
        var value = object.path("status").path(field);
        return value.isContainer() ? THERE : value.isMissingNode() ? "" : value.toString();
    }
}

package io.trireme.api.kinds.core;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Problems;
import io.trireme.api.names.Names;

import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Events; what is wrong is told by the names that fields have in the core group. */
final class EventCheck {
    private static final int TEXT_BYTES_MAX = 128;
    private static final int MESSAGE_BYTES_MAX = 1024;
    private static final String TIME = "eventTime";
    private static final String SERIES = "series";

    /** What an update may not change, by the names that events.k8s.io and the core group have. */
    private static final List<Map.Entry<String, String>> SETTLED =
            List.of(
                    Map.entry("regarding", "involvedObject"),
                    Map.entry("reason", "reason"),
                    Map.entry("note", "message"),
                    Map.entry("deprecatedSource", "source"),
                    Map.entry("deprecatedFirstTimestamp", "firstTimestamp"),
                    Map.entry("deprecatedLastTimestamp", "lastTimestamp"),
                    Map.entry("deprecatedCount", "count"),
                    // Twice, as in Kubernetes.
                    Map.entry("reason", "reason"),
                    Map.entry("type", "type"),
                    Map.entry(TIME, TIME),
                    Map.entry("action", "action"),
                    Map.entry("related", "related"),
                    Map.entry("reportingController", "reportingController"),
                    Map.entry("reportingInstance", "reportingInstance"));

    private EventCheck() {}

    /** What holds in both groups. Who sets the time of an event also says who reports it. */
    static void check(ObjectNode event, Problems problems) {
        String involved = Fields.text(event, "involvedObject", "namespace");
        String namespace = Fields.text(event, "metadata", "namespace");
        boolean reported = Fields.has(event, TIME);
        boolean agree =
                involved.isEmpty()
                        ? namespace.equals("default") || (reported && isOfSystem(namespace))
                        : reported || involved.equals(namespace);
        if (!agree) {
            problems.invalid(
                    "involvedObject.namespace", involved, "does not match event.namespace");
        }
        if (reported) {
            String reporter = Fields.text(event, "reportingComponent");
            if (reporter.isEmpty()) {
                problems.required("reportingComponent");
            }
            problems.invalid("reportingComponent", reporter, Names.qualifiedName(reporter));
            for (var field : List.of("reportingInstance", "action", "reason")) {
                if (Fields.empty(event, field)) {
                    problems.required(field);
                }
                length(event, field, TEXT_BYTES_MAX, problems);
            }
            length(event, "message", MESSAGE_BYTES_MAX, problems);
        }
        problems.invalid("namespace", namespace, Names.dns1123Subdomain(namespace));
    }

    private static boolean isOfSystem(String namespace) {
        return namespace.equals("kube-system");
    }

    private static void length(ObjectNode event, String field, int bytesMax, Problems problems) {
        if (Fields.text(event, field).getBytes(StandardCharsets.UTF_8).length > bytesMax) {
            problems.invalid(field, "", "can have at most " + bytesMax + " characters");
        }
    }

    static void checkInEventsGroup(ObjectNode event, Problems problems) {
        check(EventForms.toCore(event), problems);
    }

    /** New events of events.k8s.io leave the older fields alone. */
    static void createInEventsGroup(ObjectNode event, Problems problems) {
        var core = EventForms.toCore(event);
        series(core, problems);
        if (!Fields.has(core, TIME)) {
            problems.required(TIME);
        }
        String type = Fields.text(core, "type");
        if (!type.equals("Normal") && !type.equals("Warning")) {
            problems.invalid("type", "", "has invalid value: " + type);
        }
        unset("firstTimestamp", Fields.has(core, "firstTimestamp"), problems);
        unset("lastTimestamp", Fields.has(core, "lastTimestamp"), problems);
        unset("count", Fields.number(core, "count") != 0, problems);
        boolean hasSource =
                !Fields.empty(core, "source", "component") || !Fields.empty(core, "source", "host");
        unset("source", hasSource, problems);
    }

    private static void unset(String field, boolean set, Problems problems) {
        if (set) {
            problems.invalid(field, "", "needs to be unset");
        }
    }

    private static void series(ObjectNode event, Problems problems) {
        if (!Fields.has(event, SERIES)) {
            return;
        }
        if (Fields.number(event, SERIES, "count") < 2) {
            problems.invalid("series.count", "", "should be at least 2");
        }
        if (!Fields.has(event, SERIES, "lastObservedTime")) {
            problems.required("series.lastObservedTime");
        }
    }

    /** Nothing but the series goes on. */
    static void updateInEventsGroup(ObjectNode event, ObjectNode before, Problems problems) {
        if (!Fields.same(event.path(SERIES), before.path(SERIES))) {
            series(event, problems);
        }
        for (var field : SETTLED) {
            problems.immutable(
                    field.getValue(), event.path(field.getKey()), before.path(field.getKey()));
        }
    }
}

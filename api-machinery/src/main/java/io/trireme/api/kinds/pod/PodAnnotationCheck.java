package io.trireme.api.kinds.pod;

import io.trireme.api.codec.Json;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.PathCheck;
import io.trireme.api.kinds.Problems;
import io.trireme.api.kinds.podspec.SchedulingCheck;
import io.trireme.api.kinds.podspec.SpecifiedPod;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Annotations of a pod that mean something to Kubernetes itself. */
final class PodAnnotationCheck {
    private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
    private static final String TOLERATIONS = "scheduler.alpha.kubernetes.io/tolerations";
    private static final String LOCALHOST = "localhost/";
    private static final Pattern INTEGER = Pattern.compile("0|[1-9][0-9]{0,9}|-[0-9]{1,10}");

    private PodAnnotationCheck() {}

    static void checkPod(ObjectNode pod, Problems problems) {
        check(
                SpecifiedPod.ofPod(pod, problems),
                Fields.at(pod, "metadata", "annotations"),
                "metadata.annotations",
                problems);
    }

    /**
     * @param annotations of the pod or of its template
     */
    static void check(SpecifiedPod pod, JsonNode annotations, String field, Problems problems) {
        var sorted = sorted(annotations);
        String mirror = sorted.get(SpecifiedPod.MIRROR);
        if (mirror != null && Fields.empty(pod.spec(), "nodeName")) {
            problems.invalid(
                    field + "[" + SpecifiedPod.MIRROR + "]",
                    mirror,
                    "must set spec.nodeName if mirror pod annotation is set");
        }
        String tolerations = sorted.getOrDefault(TOLERATIONS, "");
        if (!tolerations.isEmpty()) {
            tolerations(tolerations, field, problems);
        }
        String cost = sorted.getOrDefault(DELETION_COST, "0");
        if (!isInteger(cost)) {
            problems.invalid(field + "[" + DELETION_COST + "]", cost, "must be a 32bit integer");
        }
        sorted.forEach((key, profile) -> {
            if (ProfileAnnotations.isSeccomp(key)) {
                seccomp(profile, field + "." + key, problems);
            }
        });
        sorted.forEach((key, profile) -> {
            if (key.startsWith(AppArmorAnnotations.PREFIX)) {
                appArmor(pod, key, profile, field + "[" + key + "]", problems);
            }
        });
    }

    private static boolean isInteger(String text) {
        return INTEGER.matcher(text).matches()
                && Long.parseLong(text) == (int) Long.parseLong(text);
    }

    /** From the time before pods had a field for them. */
    private static void tolerations(String json, String field, Problems problems) {
        try {
            var holder = JsonNodeFactory.instance.objectNode();
            holder.set("tolerations", Json.parse(json.getBytes(StandardCharsets.UTF_8)));
            SchedulingCheck.tolerations(holder, field + "." + TOLERATIONS, problems);
        } catch (ApiStatusException e) {
            problems.invalid(field, TOLERATIONS, e.status().message());
        }
    }

    private static void seccomp(String profile, String field, Problems problems) {
        if (profile.startsWith(LOCALHOST)) {
            PathCheck.below(profile.substring(LOCALHOST.length()), field, problems);
        } else if (!Set.of("runtime/default", "docker/default", "unconfined").contains(profile)) {
            problems.invalid(field, profile, "must be a valid seccomp profile");
        }
    }

    private static void appArmor(
            SpecifiedPod pod, String key, String profile, String field, Problems problems) {
        String container = key.substring(AppArmorAnnotations.PREFIX.length());
        if (pod.allContainers().stream().noneMatch(one -> one.name().equals(container))) {
            problems.invalid(field, container, "container not found");
        }
        if (!profile.startsWith(LOCALHOST)
                && !Set.of("", "runtime/default", "unconfined").contains(profile)) {
            problems.invalid(
                    field, profile, "invalid AppArmor profile name: " + GoText.quoted(profile));
        }
    }

    /** Who made a pod and how it is confined is settled when it is created. */
    static void checkChange(ObjectNode pod, ObjectNode before, Problems problems) {
        var now = sorted(Fields.at(pod, "metadata", "annotations"));
        var then = sorted(Fields.at(before, "metadata", "annotations"));
        then.forEach((key, value) -> {
            if (!value.equals(now.get(key))) {
                settled(key, "may not remove or update ", problems);
            }
        });
        now.forEach((key, _) -> {
            if (!then.containsKey(key)) {
                settled(key, "may not add ", problems);
            }
        });
    }

    private static void settled(String key, String refusal, Problems problems) {
        if (key.startsWith(AppArmorAnnotations.PREFIX)) {
            problems.forbidden(field(key), refusal + "AppArmor annotations");
        } else if (key.equals(SpecifiedPod.MIRROR)) {
            problems.forbidden(field(key), refusal + "mirror pod annotation");
        }
    }

    private static String field(String key) {
        return "metadata.annotations[" + key + "]";
    }

    private static SortedMap<String, String> sorted(JsonNode annotations) {
        var sorted = new TreeMap<String, String>();
        annotations.forEachEntry((key, value) -> sorted.put(key, value.stringValue("")));
        return sorted;
    }
}

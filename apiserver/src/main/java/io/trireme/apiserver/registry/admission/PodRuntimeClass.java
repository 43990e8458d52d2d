package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;

/** A pod gets from its runtime class what it costs by itself, and where it may run. */
public final class PodRuntimeClass implements Admission {
    private static final GroupResource CLASSES = new GroupResource("node.k8s.io", "runtimeclasses");

    private final ObjectReader cached;
    private final LiveReader live;

    public PodRuntimeClass(ObjectReader cached, LiveReader live) {
        this.cached = cached;
        this.live = live;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (!request.creates("", "pods")
                || !(request.object().orElseThrow().get("spec") instanceof ObjectNode spec)) {
            return;
        }
        var found = runtimeClass(request, spec);
        if (found.path("overhead").isObject()) {
            var fixed = Fields.at(found, "overhead", "podFixed");
            if (!Fields.empty(spec, "overhead")) {
                requireOverhead(request, spec, found);
            } else if (fixed.isObject()) {
                spec.set("overhead", fixed.deepCopy());
            }
        }
        if (found.get("scheduling") instanceof ObjectNode scheduling) {
            nodeSelector(request, spec, scheduling);
            tolerations(spec, scheduling);
        }
    }

    /** The validating half, which sees the pod after all mutations. */
    void validate(AdmissionRequest request) {
        if (request.creates("", "pods")) {
            var spec = request.object().orElseThrow().path("spec");
            requireOverhead(request, spec, runtimeClass(request, spec));
        }
    }

    /** A missing node if the pod names no class. */
    private JsonNode runtimeClass(AdmissionRequest request, JsonNode spec) {
        String name = Fields.text(spec, "runtimeClassName");
        return name.isEmpty()
                ? MissingNode.getInstance()
                : cached.find(CLASSES, "", name)
                        .or(() -> live.read(CLASSES, "", name))
                        .orElseThrow(
                                () -> rejected(request, "RuntimeClass \"" + name + "\" not found"));
    }

    private static void requireOverhead(
            AdmissionRequest request, JsonNode spec, JsonNode runtimeClass) {
        var own = Amounts.of(spec.path("overhead"));
        var fixed = Amounts.of(Fields.at(runtimeClass, "overhead", "podFixed"));
        boolean same =
                own.keySet().equals(fixed.keySet())
                        && own.entrySet().stream()
                                .allMatch(one ->
                                        one.getValue().compareTo(fixed.get(one.getKey())) == 0);
        if (!same) {
            throw rejected(
                    request,
                    Fields.has(runtimeClass, "overhead")
                            ? "Pod's Overhead doesn't match RuntimeClass's defined Overhead"
                            : "Pod Overhead set without corresponding RuntimeClass defined Overhead");
        }
    }

    private static void nodeSelector(
            AdmissionRequest request, ObjectNode spec, ObjectNode scheduling) {
        for (var entry : scheduling.path("nodeSelector").properties()) {
            String label = entry.getKey();
            String value = entry.getValue().stringValue("");
            var selector =
                    spec.get("nodeSelector") instanceof ObjectNode present
                            ? present
                            : spec.putObject("nodeSelector");
            String given = Fields.text(selector, label);
            if (selector.has(label) && !given.equals(value)) {
                throw request.forbidden(
                        "conflict: runtimeClass.scheduling.nodeSelector[%s] = %s;"
                                        .formatted(label, value)
                                + " pod.spec.nodeSelector[%s] = %s".formatted(label, given));
            }
            selector.put(label, value);
        }
    }

    /** Those of both, without those that another one covers. */
    private static void tolerations(ObjectNode spec, ObjectNode scheduling) {
        if (Fields.empty(scheduling, "tolerations")) {
            return;
        }
        List<ObjectNode> all = new ArrayList<>(Fields.objects(spec, "tolerations"));
        all.addAll(Fields.objects(scheduling, "tolerations"));
        List<ObjectNode> merged = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            var one = all.get(i);
            boolean covered =
                    merged.stream().anyMatch(other -> covers(other, one))
                            || all.subList(i + 1, all.size()).stream()
                                    .anyMatch(other -> !other.equals(one) && covers(other, one));
            if (!covered) {
                merged.add(one.deepCopy());
            }
        }
        ArrayNode list = spec.putArray("tolerations");
        merged.forEach(list::add);
    }

    private static boolean covers(ObjectNode wide, ObjectNode narrow) {
        if (wide.equals(narrow)) {
            return true;
        }
        String key = Fields.text(wide, "key");
        String effect = Fields.text(wide, "effect");
        boolean exists = Fields.text(wide, "operator").equals("Exists");
        boolean sameKey = key.equals(Fields.text(narrow, "key")) || (key.isEmpty() && exists);
        boolean sameEffect = effect.isEmpty() || effect.equals(Fields.text(narrow, "effect"));
        boolean longEnough =
                !effect.equals("NoExecute")
                        || !Fields.has(wide, "tolerationSeconds")
                        || (Fields.has(narrow, "tolerationSeconds")
                                && Fields.number(narrow, "tolerationSeconds")
                                        <= Fields.number(wide, "tolerationSeconds"));
        boolean sameValue =
                exists
                        || (Fields.text(narrow, "operator").equals("Equal")
                                && Fields.text(narrow, "value").equals(Fields.text(wide, "value")));
        return sameKey && sameEffect && longEnough && sameValue;
    }

    private static ApiStatusException rejected(AdmissionRequest request, String why) {
        return request.forbidden("pod rejected: " + why);
    }
}

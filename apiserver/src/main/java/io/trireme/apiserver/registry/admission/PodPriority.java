package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Fills in a pod's priority from its class, from the default class, or zero; refuses a second
 * default class, and the deletion of a class that the system needs.
 */
public final class PodPriority implements Admission {
    private static final GroupResource CLASSES =
            new GroupResource("scheduling.k8s.io", "priorityclasses");

    private static final Set<String> SYSTEM =
            Set.of("system-node-critical", "system-cluster-critical");

    private final ObjectReader cached;
    private final LiveReader live;

    /** Never closed: it lives as long as the cache. */
    private final Derived<Optional<ObjectNode>> defaultClass;

    public PodPriority(ObjectReader cached, LiveReader live) {
        this.cached = cached;
        this.live = live;
        this.defaultClass = Derived.from(cached, List.of(CLASSES), this::findDefaultClass);
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (request.updates("", "pods")) {
            keepPriority(request.object().orElseThrow(), request.before().orElseThrow());
        }
        if (!request.creates("", "pods")
                || !(request.object().orElseThrow().get("spec") instanceof ObjectNode spec)) {
            return;
        }
        String name = spec.path("priorityClassName").asString("");
        var found =
                name.isEmpty() ? defaultClass.present() : Optional.of(classNamed(request, name));
        int value = found.map(one -> one.path("value").asInt(0)).orElse(0);
        String preemption =
                found.map(one -> one.path("preemptionPolicy").asString(""))
                        .filter(policy -> !policy.isEmpty())
                        .orElse("PreemptLowerPriority");
        if (name.isEmpty()) {
            found.ifPresent(one ->
                    spec.put("priorityClassName", one.path("metadata").path("name").asString("")));
        }
        var given = spec.path("priority");
        if (given.isNumber() && given.asInt() != value) {
            throw request.forbidden(
                    "the integer value of priority ("
                            + given.asInt()
                            + ") must not be provided in pod spec; priority admission controller"
                            + " computed "
                            + value
                            + " from the given PriorityClass name");
        }
        spec.put("priority", value);
        String givenPolicy = spec.path("preemptionPolicy").asString("");
        if (!givenPolicy.isEmpty() && !givenPolicy.equals(preemption)) {
            throw request.forbidden(
                    "the string value of PreemptionPolicy ("
                            + givenPolicy
                            + ") must not be provided in pod spec; priority admission controller"
                            + " computed "
                            + preemption
                            + " from the given PriorityClass name");
        }
        spec.put("preemptionPolicy", preemption);
    }

    /** The validating half, for PriorityClasses. */
    void validate(AdmissionRequest request) {
        if (!request.resource().equals(CLASSES)) {
            return;
        }
        if (request.object().isPresent()) {
            requireOneDefault(request, request.object().get());
        } else {
            requireNoSystemClass(request, request.before().orElseThrow());
        }
    }

    /** A client that replaces a pod from its own manifest does not send these fields. */
    private static void keepPriority(ObjectNode pod, ObjectNode before) {
        for (String field : List.of("priority", "preemptionPolicy")) {
            if (!Fields.has(pod, "spec", field) && Fields.has(before, "spec", field)) {
                Fields.child(pod, "spec").set(field, Fields.at(before, "spec", field));
            }
        }
    }

    /** Whether this is a PriorityClass that cannot be deleted. A collection delete skips it. */
    public static boolean isSystemClass(GroupResource resource, String name) {
        return resource.equals(CLASSES) && SYSTEM.contains(name);
    }

    private static void requireNoSystemClass(AdmissionRequest request, ObjectNode deleted) {
        String name = ObjectMeta.name(deleted);
        if (isSystemClass(request.resource(), name)) {
            throw Failures.forbidden(
                    request.resource(),
                    name,
                    "this is a system priority class and cannot be deleted",
                    List.of());
        }
    }

    private void requireOneDefault(AdmissionRequest request, ObjectNode wanted) {
        if (!isDefault(wanted)) {
            return;
        }
        for (var one : cached.list(CLASSES, "")) {
            String name = ObjectMeta.name(one);
            if (isDefault(one) && !name.equals(ObjectMeta.name(wanted))) {
                throw Failures.forbidden(
                        request.resource(),
                        ObjectMeta.name(wanted),
                        "PriorityClass "
                                + name
                                + " is already marked as default. Only one default can exist",
                        List.of());
            }
        }
    }

    private static boolean isDefault(ObjectNode priorityClass) {
        return priorityClass.path("globalDefault").asBoolean(false);
    }

    private ObjectNode classNamed(AdmissionRequest request, String name) {
        return cached.find(CLASSES, "", name)
                .or(() -> live.read(CLASSES, "", name))
                .orElseThrow(() ->
                        request.forbidden("no PriorityClass with name " + name + " was found"));
    }

    /** Of several default classes the one with the lowest value counts. */
    private Optional<ObjectNode> findDefaultClass() {
        return cached.stream(CLASSES, "")
                .filter(PodPriority::isDefault)
                .min((a, b) -> Integer.compare(a.path("value").asInt(), b.path("value").asInt()));
    }
}

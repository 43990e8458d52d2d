package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.quantity.Quantity;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.object.Failures;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The plugins NodeDeclaredFeatureValidator and PodResizeValidator. They reject a resize that the
 * pod's node does not support (KEP-5328), or that could not fit even on the empty node.
 */
final class PodResize implements Admission {
    private static final GroupResource NODES = new GroupResource("", "nodes");
    private static final String OS_LABEL = "kubernetes.io/os";

    private final ObjectReader cached;
    private final LiveReader live;

    PodResize(ObjectReader cached, LiveReader live) {
        this.cached = cached;
        this.live = live;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (!request.about("", "pods") || !request.subresource().equals("resize")) {
            return;
        }
        var pod = request.object().orElseThrow();
        var before = request.before().orElseThrow();
        String name = Fields.text(pod, "spec", "nodeName");
        if (name.isEmpty() || Fields.same(pod.path("spec"), before.path("spec"))) {
            return;
        }
        var node =
                cached.find(NODES, "", name)
                        .or(() -> live.read(NODES, "", name))
                        .orElseThrow(() -> request.forbidden("node \"" + name + "\" not found"));
        var missing = requiredFeatures(pod, before);
        missing.removeAll(Fields.strings(node, "status", "declaredFeatures"));
        if (!missing.isEmpty()) {
            throw request.forbidden(
                    "pod update requires features %s which are not available on node \"%s\""
                            .formatted(String.join(", ", missing), name));
        }
        String os = Fields.at(node, "metadata", "labels", OS_LABEL).asString("linux");
        if (!os.equals("linux")) {
            throw denial(
                    request,
                    "UnsupportedPlatform",
                    "pod resize is only supported on linux nodes, node \"%s\" is \"%s\""
                            .formatted(name, os));
        }
        var shortages = shortages(pod, node);
        if (!shortages.isEmpty()) {
            throw denial(
                    request,
                    "NodeCapacity",
                    "node didn't have enough allocatable resources: "
                            + String.join("; ", shortages));
        }
    }

    private static SortedSet<String> requiredFeatures(ObjectNode pod, ObjectNode before) {
        var features = new TreeSet<String>();
        if (!Fields.same(
                Fields.at(pod, "spec", "resources"), Fields.at(before, "spec", "resources"))) {
            features.add("InPlacePodLevelResourcesVerticalScaling");
        }
        var old = Fields.objects(before, "spec", "initContainers");
        for (int i = 0; i < old.size(); i++) {
            var resources = Fields.at(pod, "spec", "initContainers").path(i).path("resources");
            if (!Amounts.isSidecar(old.get(i))
                    && !Fields.same(resources, old.get(i).path("resources"))) {
                features.add("InPlacePodVerticalScalingInitContainers");
            }
        }
        return features;
    }

    private static List<String> shortages(ObjectNode pod, ObjectNode node) {
        var requests = Amounts.ofPod(pod, "requests");
        Amounts.add(requests, Amounts.of(Fields.at(pod, "spec", "overhead")));
        var allocatable = Amounts.of(Fields.at(node, "status", "allocatable"));
        var shortages = new ArrayList<String>();
        for (String resource : List.of("cpu", "memory")) {
            var requested = requests.getOrDefault(resource, Quantity.ZERO);
            var available = allocatable.getOrDefault(resource, Quantity.ZERO);
            ToLongFunction<Quantity> number =
                    resource.equals("cpu") ? Quantity::milliValue : Quantity::value;
            if (requested.compareTo(available) > 0) {
                shortages.add(
                        resource
                                + ", requested: "
                                + number.applyAsLong(requested)
                                + ", allocatable: "
                                + number.applyAsLong(available));
            }
        }
        return shortages;
    }

    private static ApiStatusException denial(
            AdmissionRequest request, String cause, String message) {
        return Failures.forbidden(
                request.resource(),
                request.name(),
                message,
                List.of(new ApiStatus.Cause(cause, "", "")));
    }
}

package io.trireme.controllers.device;

import static io.trireme.api.kinds.Fields.objects;
import static io.trireme.api.kinds.Fields.text;

import com.fasterxml.jackson.annotation.JsonProperty;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import io.trireme.client.ObjectKey;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A request for devices, with their allocation and the consumers that it is reserved for. */
@Group(DeviceObject.GROUP)
@Version("v1")
public final class ResourceClaim extends DeviceObject implements Namespaced {
    /** Keeps a claim that a scheduler allocated until its consumers are done. */
    public static final String FINALIZER = "resource.kubernetes.io/delete-protection";

    public static final int CONSUMERS_MAX = 256;
    public static final int DEVICES_MAX = 32;

    @JsonProperty JsonNode status = JsonNodeFactory.instance.objectNode();

    /** A claim that is not stored yet. */
    public static ResourceClaim of(ObjectMeta metadata, JsonNode spec) {
        var claim = new ResourceClaim();
        claim.setMetadata(metadata);
        claim.spec = spec;
        return claim;
    }

    public JsonNode status() {
        return status;
    }

    public JsonNode allocation() {
        return status.path("allocation");
    }

    public boolean allocated() {
        return allocation().isObject();
    }

    /** The allocated devices. */
    public List<ObjectNode> results() {
        return objects(allocation(), "devices", "results");
    }

    public List<ObjectNode> consumers() {
        return objects(status, "reservedFor");
    }

    public boolean reservedFor(Pod pod) {
        return consumers().stream()
                .anyMatch(one -> text(one, "uid").equals(pod.getMetadata().getUid()));
    }

    /** The keys of the consumers that are pods, by uid. */
    public Map<String, ObjectKey> consumingPods() {
        var pods = new LinkedHashMap<String, ObjectKey>();
        for (JsonNode consumer : consumers()) {
            if (text(consumer, "apiGroup").isEmpty() && text(consumer, "resource").equals("pods")) {
                pods.put(
                        text(consumer, "uid"),
                        new ObjectKey(getMetadata().getNamespace(), text(consumer, "name")));
            }
        }
        return pods;
    }
}

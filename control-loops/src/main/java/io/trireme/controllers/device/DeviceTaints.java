package io.trireme.controllers.device;

import static io.trireme.api.kinds.Fields.text;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.json.ObjectCodec;

import tools.jackson.databind.JsonNode;

import java.util.List;

/** Device taints and tolerations (KEP-5055), which have the fields and rules of a node's. */
public final class DeviceTaints {
    private DeviceTaints() {}

    /** The taints that have an effect; the others only inform. */
    public static List<Taint> of(JsonNode device) {
        return device.path("taints")
                .valueStream()
                .filter(taint ->
                        List.of(Tolerations.NO_SCHEDULE, Tolerations.NO_EXECUTE)
                                .contains(text(taint, "effect")))
                .map(taint -> ObjectCodec.fromTree(taint, Taint.class))
                .toList();
    }

    /** The tolerations of a request, or of an allocated device. */
    public static List<Toleration> tolerations(JsonNode holder) {
        return holder.path("tolerations")
                .valueStream()
                .map(one -> ObjectCodec.fromTree(one, Toleration.class))
                .toList();
    }
}

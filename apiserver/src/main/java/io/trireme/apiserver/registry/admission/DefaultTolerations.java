package io.trireme.apiserver.registry.admission;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/** The time for which pods stay on a node that is not ready or unreachable, unless they say. */
public record DefaultTolerations(int notReadySeconds, int unreachableSeconds) implements Admission {
    public static final DefaultTolerations STANDARD = new DefaultTolerations(300, 300);

    private static final String NOT_READY = "node.kubernetes.io/not-ready";
    private static final List<String> TAINTS = List.of(NOT_READY, "node.kubernetes.io/unreachable");

    @Override
    public void admit(AdmissionRequest request) {
        if (!(request.creates("", "pods") || request.updates("", "pods"))
                || !(request.object().orElseThrow().get("spec") instanceof ObjectNode spec)) {
            return;
        }
        for (String taint : TAINTS) {
            if (!tolerates(spec.path("tolerations"), taint)) {
                var tolerations =
                        spec.get("tolerations") instanceof ArrayNode list
                                ? list
                                : spec.putArray("tolerations");
                tolerations
                        .addObject()
                        .put("key", taint)
                        .put("operator", "Exists")
                        .put("effect", "NoExecute")
                        .put(
                                "tolerationSeconds",
                                taint.equals(NOT_READY) ? notReadySeconds : unreachableSeconds);
            }
        }
    }

    private static boolean tolerates(JsonNode tolerations, String taint) {
        for (var toleration : tolerations) {
            String key = toleration.path("key").asString("");
            String effect = toleration.path("effect").asString("");
            if ((key.equals(taint) || key.isEmpty())
                    && (effect.equals("NoExecute") || effect.isEmpty())) {
                return true;
            }
        }
        return false;
    }
}

package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.api.text.GoText;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The plugin that gives a pod's images the pull policy Always, so that the registry checks the
 * pod's credentials even if the node has the image. As in Kubernetes, it ignores subresources, and
 * thus new ephemeral containers.
 */
record AlwaysPullImages(boolean enabled) implements Admission {
    private static final String ALWAYS = "Always";
    private static final List<String> CONTAINERS =
            List.of("initContainers", "containers", "ephemeralContainers");

    private record PolicyField(ObjectNode parent, String parentPath, String name) {}

    @Override
    public void admit(AdmissionRequest request) {
        policies(request).forEach(field -> field.parent().put(field.name(), ALWAYS));
    }

    /** Denies a policy that a webhook has changed back. */
    void validate(AdmissionRequest request) {
        for (var field : policies(request)) {
            String policy = Fields.text(field.parent(), field.name());
            if (!policy.equals(ALWAYS)) {
                throw request.forbidden(
                        "%s.%s: Unsupported value: %s: supported values: \"Always\""
                                .formatted(
                                        field.parentPath(), field.name(), GoText.quoted(policy)));
            }
        }
    }

    private List<PolicyField> policies(AdmissionRequest request) {
        if (!enabled || !addsImage(request)) {
            return List.of();
        }
        var pod = request.object().orElseThrow();
        var fields = new ArrayList<PolicyField>();
        for (String list : CONTAINERS) {
            var containers = Fields.objects(pod, "spec", list);
            for (int i = 0; i < containers.size(); i++) {
                fields.add(
                        new PolicyField(
                                containers.get(i),
                                "spec." + list + "[" + i + "]",
                                "imagePullPolicy"));
            }
        }
        var volumes = Fields.objects(pod, "spec", "volumes");
        for (int i = 0; i < volumes.size(); i++) {
            if (volumes.get(i).path("image") instanceof ObjectNode image) {
                fields.add(new PolicyField(image, "spec.volumes[" + i + "].image", "pullPolicy"));
            }
        }
        return fields;
    }

    /**
     * The policy is immutable, so setting it would fail every update of a pod that is older than
     * the plugin.
     */
    private static boolean addsImage(AdmissionRequest request) {
        return request.creates("", "pods")
                || (request.updates("", "pods")
                        && !images(request.before().orElseThrow())
                                .containsAll(images(request.object().orElseThrow())));
    }

    private static Set<String> images(ObjectNode pod) {
        return CONTAINERS.stream()
                .flatMap(list -> Fields.objects(pod, "spec", list).stream())
                .map(container -> Fields.text(container, "image"))
                .collect(Collectors.toSet());
    }
}

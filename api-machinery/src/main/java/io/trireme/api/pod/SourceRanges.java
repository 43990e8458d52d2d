package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Service;

import java.util.List;
import java.util.Map;

/** The ranges of the clients that may use a Service's load balancer. */
public final class SourceRanges {
    /** The older form of {@code spec.loadBalancerSourceRanges}, which wins if both are set. */
    public static final String ANNOTATION =
            "service.beta.kubernetes.io/load-balancer-source-ranges";

    private SourceRanges() {}

    /** The ranges as unparsed text. Empty if every client is allowed. */
    public static List<String> of(Service service) {
        List<String> ranges = service.getSpec().getLoadBalancerSourceRanges();
        if (ranges == null || ranges.isEmpty()) {
            Map<String, String> annotations = service.getMetadata().getAnnotations();
            String text = annotations == null ? "" : annotations.getOrDefault(ANNOTATION, "");
            ranges = text.isBlank() ? List.of() : List.of(text.split(",", -1));
        }
        return ranges.stream().map(String::strip).toList();
    }
}

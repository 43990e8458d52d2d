package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.pod.LabelMatcher;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What controllers ask of a Service. */
public final class Services {
    public static final String IPV4 = "IPv4";
    public static final String IPV6 = "IPv6";

    private static final String HEADLESS_LABEL = "service.kubernetes.io/headless";
    private static final String NO_ADDRESS = "None";

    private Services() {}

    /**
     * Whether controllers keep the Service's endpoints. Those of a Service without a selector, or
     * of type ExternalName, are whoever's who made them.
     */
    public static boolean hasManagedEndpoints(Service service) {
        return hasSelector(service) && !"ExternalName".equals(service.getSpec().getType());
    }

    /** An empty selector is none: it is not even stored. */
    public static boolean hasSelector(Service service) {
        Map<String, String> selector = service.getSpec().getSelector();
        return selector != null && !selector.isEmpty();
    }

    public static boolean selects(Service service, Pod pod) {
        return hasSelector(service)
                && LabelMatcher.matchesAll(
                        service.getSpec().getSelector(), pod.getMetadata().getLabels());
    }

    /** Whether it has no address of its own, so that its name stands for its endpoints. */
    public static boolean headless(Service service) {
        String address = service.getSpec().getClusterIP();
        return address == null || address.isEmpty() || address.equals(NO_ADDRESS);
    }

    /** Whether endpoints count as ready whatever their pods say. */
    public static boolean publishesNotReady(Service service) {
        return Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
    }

    /** {@link #IPV4} and {@link #IPV6}, the usual one first. */
    public static List<String> families(Service service) {
        List<String> families = service.getSpec().getIpFamilies();
        if (families != null && !families.isEmpty()) {
            return families;
        }
        String address = service.getSpec().getClusterIP();
        return List.of(address != null && address.indexOf(':') >= 0 ? IPV6 : IPV4);
    }

    /**
     * The labels of what describes a Service's endpoints: the Service's, whether it is headless,
     * and the writer's own, which win.
     */
    public static SortedMap<String, String> labels(Service service, Map<String, String> own) {
        var labels = new TreeMap<String, String>();
        if (service.getMetadata().getLabels() != null) {
            labels.putAll(service.getMetadata().getLabels());
        }
        labels.remove(HEADLESS_LABEL);
        if (headless(service)) {
            labels.put(HEADLESS_LABEL, "");
        }
        labels.putAll(own);
        return labels;
    }
}

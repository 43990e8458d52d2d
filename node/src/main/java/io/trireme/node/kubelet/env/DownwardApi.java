package io.trireme.node.kubelet.env;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceFieldSelector;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.trireme.api.text.GoText;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values of {@code fieldRef} and {@code resourceFieldRef}, for variables and for volumes. An
 * unknown field, resource or container is a {@link ContainerConfigException}.
 */
public final class DownwardApi {
    private static final Pattern SUBSCRIPT =
            Pattern.compile("metadata\\.(labels|annotations)\\['(.*)'\\]");
    private static final Pattern RESOURCE =
            Pattern.compile("(limits|requests)\\.(cpu|memory|ephemeral-storage|hugepages-.+)");

    private final Map<String, Quantity> nodeAllocatable;

    public DownwardApi(Map<String, Quantity> nodeAllocatable) {
        this.nodeAllocatable = Map.copyOf(nodeAllocatable);
    }

    /** Returns a field of the pod; one that is not set is the empty string. */
    public static String field(Pod pod, String path) {
        ObjectMeta metadata = pod.getMetadata();
        PodStatus status = requireNonNullElse(pod.getStatus(), new PodStatus());
        String value =
                switch (path) {
                    case "metadata.name" -> metadata.getName();
                    case "metadata.namespace" -> metadata.getNamespace();
                    case "metadata.uid" -> metadata.getUid();
                    case "metadata.labels" -> lines(metadata.getLabels());
                    case "metadata.annotations" -> lines(metadata.getAnnotations());
                    case "spec.nodeName", "spec.host" -> pod.getSpec().getNodeName();
                    case "spec.serviceAccountName" -> pod.getSpec().getServiceAccountName();
                    case "status.podIP" -> status.getPodIP();
                    case "status.hostIP" -> status.getHostIP();
                    case "status.podIPs" -> joined(status.getPodIPs().stream().map(PodIP::getIp));
                    case "status.hostIPs" ->
                            joined(status.getHostIPs().stream().map(HostIP::getIp));
                    default -> subscript(metadata, path).orElse("");
                };
        return requireNonNullElse(value, "");
    }

    private static Optional<String> subscript(ObjectMeta metadata, String path) {
        var match = SUBSCRIPT.matcher(path);
        if (!match.matches()) {
            throw new ContainerConfigException("unsupported fieldPath: " + path);
        }
        var map =
                match.group(1).equals("labels") ? metadata.getLabels() : metadata.getAnnotations();
        return Optional.ofNullable(map.get(match.group(2)));
    }

    private static String joined(Stream<String> addresses) {
        return addresses.collect(Collectors.joining(","));
    }

    private static String lines(Map<String, String> map) {
        return new TreeMap<>(map)
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + GoText.quoted(entry.getValue()))
                        .collect(Collectors.joining("\n"));
    }

    /** Returns a request or limit of the container that the selector names. */
    public String resource(Pod pod, ResourceFieldSelector selector) {
        String name = selector.getContainerName();
        Container container =
                Stream.concat(
                                pod.getSpec().getContainers().stream(),
                                pod.getSpec().getInitContainers().stream())
                        .filter(one -> one.getName().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                new ContainerConfigException("container " + name + " not found"));
        return resource(pod, container, selector);
    }

    /** Returns a request or limit in units of the divisor, rounded up. */
    String resource(Pod pod, Container container, ResourceFieldSelector selector) {
        var match = RESOURCE.matcher(selector.getResource());
        if (!match.matches()) {
            throw new ContainerConfigException(
                    "unsupported container resource : " + selector.getResource());
        }
        var resources = requireNonNullElse(container.getResources(), new ResourceRequirements());
        String name = match.group(2);
        BigDecimal amount =
                match.group(1).equals("limits")
                        ? limit(pod, resources, name)
                        : amount(resources.getRequests().get(name));
        BigDecimal divisor = amount(selector.getDivisor());
        return amount.divide(
                        divisor.signum() == 0 ? BigDecimal.ONE : divisor, 0, RoundingMode.CEILING)
                .toPlainString();
    }

    /** A container without a limit has the pod's, or else all that the node can allocate. */
    private BigDecimal limit(Pod pod, ResourceRequirements resources, String name) {
        BigDecimal own = amount(resources.getLimits().get(name));
        if (own.signum() != 0 || name.startsWith("hugepages-")) {
            return own;
        }
        var podLevel = requireNonNullElse(pod.getSpec().getResources(), new ResourceRequirements());
        BigDecimal shared = amount(podLevel.getLimits().get(name));
        return shared.signum() != 0 ? shared : amount(nodeAllocatable.get(name));
    }

    /** Returns a quantity's exact amount; zero for one that is not set. */
    public static BigDecimal amount(Quantity quantity) {
        return quantity == null
                ? BigDecimal.ZERO
                : io.trireme.api.quantity.Quantity.parse(quantity.toString()).amount();
    }
}

package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceSpecBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.ForNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Services, pods and slices of tests as text.
 *
 * <p>A pod is its name, its addresses with commas between them ({@code -} for none) and words:
 * {@code ready}, {@code terminating}, {@code finished}, {@code since=SECONDS} (of Ready), {@code
 * node=N}, {@code host=H} (with the subdomain {@code web}), {@code port=NAME:NUMBER}.
 *
 * <p>An endpoint is its pod's name and {@code r}, {@code s}, {@code t} for what it is of ready,
 * serving and terminating; then the zones and nodes it is meant for.
 */
public final class Backends {
    private Backends() {}

    /** The Service {@code shop/web} with one port, changed. */
    public static Service service(Consumer<ServiceSpecBuilder> change) {
        var spec =
                new ServiceSpecBuilder()
                        .withClusterIP("10.96.0.9")
                        .withIpFamilies("IPv4")
                        .addToSelector("app", "web")
                        .addNewPort()
                        .withName("http")
                        .withProtocol("TCP")
                        .withPort(80)
                        .withTargetPort(new IntOrString(8080))
                        .endPort();
        change.accept(spec);
        return new ServiceBuilder()
                .withNewMetadata()
                .withName("web")
                .withNamespace("shop")
                .withUid("s1")
                .withCreationTimestamp("2026-01-01T00:00:00Z")
                .addToLabels("color", "blue")
                .endMetadata()
                .withSpec(spec.build())
                .build();
    }

    public static List<Pod> pods(String... lines) {
        return Arrays.stream(lines).map(Backends::pod).toList();
    }

    private static Pod pod(String line) {
        List<String> words = List.of(line.split(" +", -1));
        String[] addresses = words.get(1).equals("-") ? new String[0] : words.get(1).split(",", -1);
        var pod =
                new PodBuilder()
                        .withNewMetadata()
                        .withName(words.getFirst())
                        .withNamespace("shop")
                        .withUid(words.getFirst())
                        .addToLabels("app", "web")
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName("n1")
                        .addNewContainer()
                        .withName("c")
                        .endContainer()
                        .endSpec()
                        .withNewStatus()
                        .withPhase(words.contains("finished") ? "Succeeded" : "Running")
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus(words.contains("ready") ? "True" : "False")
                        .withLastTransitionTime("2026-01-01T00:00:01Z")
                        .endCondition()
                        .endStatus();
        for (String address : addresses) {
            pod.editStatus().addNewPodIP(address).endStatus();
        }
        for (String word : words.subList(2, words.size())) {
            apply(pod, word);
        }
        return pod.build();
    }

    private static void apply(PodBuilder pod, String word) {
        String value = word.substring(word.indexOf('=') + 1);
        switch (word.substring(0, word.length() - (word.contains("=") ? value.length() + 1 : 0))) {
            case "ready", "finished" -> {}
            case "terminating" ->
                    pod.editMetadata().withDeletionTimestamp("2026-01-01T00:00:09Z").endMetadata();
            case "since" ->
                    pod.editStatus()
                            .editFirstCondition()
                            .withLastTransitionTime("2026-01-01T00:00:0" + value + "Z")
                            .endCondition()
                            .endStatus();
            case "node" -> pod.editSpec().withNodeName(value).endSpec();
            case "host" -> pod.editSpec().withHostname(value).withSubdomain("web").endSpec();
            case "port" ->
                    pod.editSpec()
                            .editFirstContainer()
                            .addNewPort()
                            .withName(value.split(":", -1)[0])
                            .withContainerPort(Integer.valueOf(value.split(":", -1)[1]))
                            .endPort()
                            .endContainer()
                            .endSpec();
            default -> throw new IllegalArgumentException(word);
        }
    }

    /** Each slice's name (that of a new one ends with a dash), family, ports and endpoints. */
    public static List<String> texts(List<EndpointSlice> slices) {
        return slices.stream().map(Backends::text).toList();
    }

    private static String text(EndpointSlice slice) {
        String name = slice.getMetadata().getName();
        String ports =
                SliceContent.ports(slice).stream()
                        .map(Backends::text)
                        .collect(Collectors.joining(",", "[", "]"));
        return (name == null ? slice.getMetadata().getGenerateName() : name)
                + " "
                + slice.getAddressType()
                + " "
                + ports
                + SliceContent.endpoints(slice).stream()
                        .map(Backends::text)
                        .collect(Collectors.joining());
    }

    private static String text(EndpointPort port) {
        return port.getName() + ":" + port.getPort();
    }

    private static String text(Endpoint endpoint) {
        var conditions = endpoint.getConditions();
        var hints = endpoint.getHints();
        return " "
                + (endpoint.getTargetRef() == null
                        ? endpoint.getAddresses().getFirst()
                        : endpoint.getTargetRef().getName())
                + "/"
                + (Boolean.TRUE.equals(conditions.getReady()) ? "r" : "")
                + (Boolean.TRUE.equals(conditions.getServing()) ? "s" : "")
                + (Boolean.TRUE.equals(conditions.getTerminating()) ? "t" : "")
                + SliceContent.zones(endpoint).stream()
                        .map("@"::concat)
                        .collect(Collectors.joining())
                + (hints == null || hints.getForNodes() == null
                        ? ""
                        : hints.getForNodes().stream()
                                .map(ForNode::getName)
                                .map("@"::concat)
                                .collect(Collectors.joining()));
    }

    /** What is stored, by name, after the changes were written; new slices are named in turn. */
    public static List<EndpointSlice> written(SliceChanges changes, List<EndpointSlice> before) {
        List<EndpointSlice> stored = new ArrayList<>(before);
        stored.removeAll(changes.delete());
        for (EndpointSlice slice : changes.update()) {
            stored.replaceAll(one ->
                    one.getMetadata().getName().equals(slice.getMetadata().getName())
                            ? slice
                            : one);
        }
        int number =
                before.stream()
                        .map(slice -> slice.getMetadata().getName())
                        .mapToInt(name -> Integer.parseInt(name.substring(name.indexOf('-') + 1)))
                        .max()
                        .orElse(0);
        for (EndpointSlice slice : changes.create()) {
            number++;
            stored.add(
                    new EndpointSliceBuilder(slice)
                            .editMetadata()
                            .withName(slice.getMetadata().getGenerateName() + number)
                            .endMetadata()
                            .build());
        }
        stored.sort(Comparator.comparing(slice -> slice.getMetadata().getName()));
        return stored;
    }
}

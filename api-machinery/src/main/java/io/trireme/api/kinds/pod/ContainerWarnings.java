package io.trireme.api.kinds.pod;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Warnings for the containers of a pod or a pod template. */
final class ContainerWarnings {
    /** Resources that are counted in bytes. */
    static final List<String> BYTES = List.of("memory", "ephemeral-storage");

    private static final String USE_SECCOMP_FIELD =
            "non-functional in v1.27+; use the \"seccompProfile\" field instead";

    /** A port is compared with at most this many earlier ones of its number. */
    private static final int PORTS_COMPARED_MAX = 100;

    private final JsonNode pod;
    private final String field;
    private final Warnings warnings;
    private final Map<String, List<Port>> portsByNumber = new HashMap<>();
    private final Map<String, String> portFieldsByName = new HashMap<>();

    private record Port(String field, String hostIp, long hostPort) {}

    /**
     * @param field the path of a template; empty for a pod
     */
    ContainerWarnings(JsonNode pod, String field, Warnings warnings) {
        this.pod = pod;
        this.field = field;
        this.warnings = warnings;
    }

    void addAll() {
        if (!Fields.has(pod, "spec", "securityContext", "seccompProfile")) {
            warnings.annotation(
                    pod, field, "seccomp.security.alpha.kubernetes.io/pod", USE_SECCOMP_FIELD);
        }
        each("[]", this::container);
        each("[].ports[]", this::portNumber);
        each("[].ports[]", this::portName);
    }

    private void each(String path, BiConsumer<JsonNode, String> visitor) {
        for (String list : AppArmorAnnotations.CONTAINERS) {
            Warnings.each(pod, field, "spec." + list + path, visitor);
        }
    }

    private void container(JsonNode container, String at) {
        String name = Fields.text(container, "name");
        if (!Fields.has(container, "securityContext", "seccompProfile")) {
            warnings.annotation(
                    pod,
                    field,
                    "container.seccomp.security.alpha.kubernetes.io/" + name,
                    USE_SECCOMP_FIELD);
        }
        // A pod's annotation has been copied to the field by now.
        if (field.isEmpty() || !Fields.has(container, "securityContext", "appArmorProfile")) {
            warnings.annotation(
                    pod,
                    field,
                    AppArmorAnnotations.PREFIX + name,
                    "deprecated since v1.30; use the \"appArmorProfile\" field instead");
        }
        for (String resource : BYTES) {
            for (String list : List.of("limits", "requests")) {
                warnings.wholeBytes(
                        Fields.at(container, "resources", list),
                        at + ".resources." + list,
                        resource);
            }
        }
        environment(container, at);
    }

    private void environment(JsonNode container, String containerField) {
        var names = new HashSet<String>();
        Warnings.each(
                container,
                containerField,
                "env[]",
                (variable, at) -> {
                    String name = Fields.text(variable, "name");
                    String self = "$(" + name + ")";
                    String value = Fields.text(variable, "value");
                    boolean extendsPrevious = value.contains(self) && !value.equals(self);
                    if (!names.add(name)
                            && (Fields.has(variable, "valueFrom") || !extendsPrevious)) {
                        warnings.add(
                                at,
                                "hides previous definition of "
                                        + GoText.quoted(name)
                                        + ", which may be dropped when using apply");
                    }
                });
    }

    private void portNumber(JsonNode port, String at) {
        var here = new Port(at, Fields.text(port, "hostIP"), Fields.number(port, "hostPort"));
        long number = Fields.number(port, "containerPort");
        String protocol = Fields.text(port, "protocol");
        if (!here.hostIp().isEmpty() && here.hostPort() == 0) {
            warnings.add(
                    at,
                    "hostIP set without hostPort: {Name:%s HostPort:0 ContainerPort:%s Protocol:%s HostIP:%s}"
                            .formatted(Fields.text(port, "name"), number, protocol, here.hostIp()));
        }
        var others = portsByNumber.computeIfAbsent(number + "/" + protocol, _ -> new ArrayList<>());
        for (Port other : warnings.isFull() ? List.<Port>of() : others) {
            relation(here, other)
                    .ifPresent(relation ->
                            warnings.add(at, relation + " port definition with " + other.field()));
        }
        if (others.size() < PORTS_COMPARED_MAX) {
            others.add(here);
        }
    }

    private static Optional<String> relation(Port one, Port other) {
        if (one.hostIp().equals(other.hostIp()) && one.hostPort() == other.hostPort()) {
            return Optional.of("duplicate");
        }
        if (one.hostPort() == 0 || other.hostPort() == 0) {
            return Optional.of("overlapping");
        }
        boolean oneIsAnyAddress = one.hostIp().isEmpty() != other.hostIp().isEmpty();
        return one.hostPort() == other.hostPort() && oneIsAnyAddress
                ? Optional.of("dangerously ambiguous")
                : Optional.empty();
    }

    private void portName(JsonNode port, String at) {
        String name = Fields.text(port, "name");
        String first = name.isEmpty() ? null : portFieldsByName.putIfAbsent(name, at);
        if (first != null) {
            warnings.add(
                    at,
                    "duplicate port name "
                            + GoText.quoted(name)
                            + " with "
                            + first
                            + ", services and probes that select ports by name will use "
                            + first);
        }
    }
}

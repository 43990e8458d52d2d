package io.trireme.api.kinds.podspec;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Problems;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.names.Names;
import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What a pod tells its containers of itself: fields of it, and requests and limits. */
final class DownwardFieldCheck {
    /** What the environment may hold. */
    static final List<String> OF_ENVIRONMENT =
            List.of(
                    "metadata.name",
                    "metadata.namespace",
                    "metadata.uid",
                    "spec.nodeName",
                    "spec.serviceAccountName",
                    "status.hostIP",
                    "status.hostIPs",
                    "status.podIP",
                    "status.podIPs");

    /** What files may hold. */
    static final List<String> OF_FILES =
            List.of(
                    "metadata.annotations",
                    "metadata.labels",
                    "metadata.name",
                    "metadata.namespace",
                    "metadata.uid");

    /** Fields that exist, though neither place takes them. */
    private static final Set<String> ELSEWHERE =
            Set.of("spec.restartPolicy", "spec.schedulerName", "status.phase");

    private static final String ANNOTATIONS = "metadata.annotations";
    private static final String LABELS = "metadata.labels";
    private static final List<String> RESOURCES =
            List.of(
                    "limits.cpu",
                    "limits.ephemeral-storage",
                    "limits.memory",
                    "requests.cpu",
                    "requests.ephemeral-storage",
                    "requests.memory");
    private static final List<String> BYTE_DIVISORS =
            List.of(
                    "1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi",
                    "1Ei");

    private DownwardFieldCheck() {}

    /**
     * @param supported the fields that may stand here
     */
    static void field(JsonNode ref, List<String> supported, String field, Problems problems) {
        String path = Fields.text(ref, "fieldPath");
        String version = Fields.text(ref, "apiVersion");
        if (path.isEmpty()) {
            problems.required(field + ".fieldPath");
        } else if (!version.equals("v1")) {
            unknown(path, "unsupported pod version: " + version, field, problems);
        } else if (path.endsWith("']") && path.indexOf("['") > 0) {
            subscript(path, field, problems);
        } else {
            // The older name of the field is still understood.
            String name = path.equals("spec.host") ? "spec.nodeName" : path;
            boolean exists =
                    OF_ENVIRONMENT.contains(name)
                            || OF_FILES.contains(name)
                            || ELSEWHERE.contains(name);
            if (!exists) {
                unknown(path, "field label not supported: " + path, field, problems);
            } else {
                problems.oneOf(field + ".fieldPath", name, supported.toArray(String[]::new));
            }
        }
    }

    /** One label or annotation: {@code metadata.labels['key']}. */
    private static void subscript(String path, String field, Problems problems) {
        int bracket = path.indexOf("['");
        String key = path.substring(bracket + 2, path.length() - 2);
        switch (path.substring(0, bracket)) {
            case LABELS -> problems.invalid(field, key, Names.qualifiedName(key));
            case ANNOTATIONS -> {
                String small = key.toLowerCase(Locale.ROOT);
                problems.invalid(field, small, Names.qualifiedName(small));
            }
            case String _ ->
                    unknown(
                            path,
                            "field label does not support subscript: " + path,
                            field,
                            problems);
        }
    }

    private static void unknown(String path, String fault, String field, Problems problems) {
        problems.invalid(field + ".fieldPath", path, "error converting fieldPath: " + fault);
    }

    /**
     * @param ofFile whether a file holds it: then it has to say which container is meant
     */
    static void resource(JsonNode ref, boolean ofFile, String field, Problems problems) {
        String resource = Fields.text(ref, "resource");
        if (ofFile && Fields.empty(ref, "containerName")) {
            problems.required(field + ".containerName");
        } else if (resource.isEmpty()) {
            problems.required(field + ".resource");
        } else if (!isHugePages(resource)) {
            problems.oneOf(field + ".resource", resource, RESOURCES.toArray(String[]::new));
        }
        Quantities.find(ref.path("divisor"))
                .filter(divisor -> divisor.signum() != 0)
                .ifPresent(divisor -> divisor(resource, divisor, field + ".divisor", problems));
    }

    private static boolean isHugePages(String resource) {
        return resource.startsWith("limits.hugepages-")
                || resource.startsWith("requests.hugepages-");
    }

    /** The unit in which an amount is told. */
    private static void divisor(
            String resource, Quantity divisor, String field, Problems problems) {
        String name =
                RESOURCES.contains(resource) ? resource.substring(resource.indexOf('.') + 1) : "";
        if (name.equals("cpu")) {
            if (!Set.of("1m", "1").contains(divisor.toString())) {
                problems.invalid(
                        field,
                        resource,
                        "only divisor's values 1m and 1 are supported with the cpu resource");
            }
            return;
        }
        String kind =
                switch (name) {
                    case "memory" -> "memory";
                    case "ephemeral-storage" -> "local ephemeral storage";
                    case String _ -> isHugePages(resource) ? "hugepages" : "";
                };
        if (!kind.isEmpty() && !BYTE_DIVISORS.contains(divisor.toString())) {
            problems.invalid(
                    field,
                    resource,
                    "only divisor's values "
                            + String.join(", ", BYTE_DIVISORS)
                            + " are supported with the "
                            + kind
                            + " resource");
        }
    }
}

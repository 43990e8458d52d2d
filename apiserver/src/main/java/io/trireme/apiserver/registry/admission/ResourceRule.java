package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.api.resource.ResourceDefinition;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * Some writes by what they do to which resources; {@code *} in a list stands for all.
 *
 * @param resources such as {@code pods}, {@code pods/status} or {@code *}{@code /scale}
 * @param names of the objects; empty for all
 * @param scope {@code Cluster}, {@code Namespaced} or {@code *}
 */
record ResourceRule(
        List<String> operations,
        List<String> groups,
        List<String> versions,
        List<String> resources,
        List<String> names,
        String scope) {
    private static final String ALL = "*";

    static ResourceRule of(JsonNode rule) {
        return new ResourceRule(
                Fields.strings(rule, "operations"),
                Fields.strings(rule, "apiGroups"),
                Fields.strings(rule, "apiVersions"),
                Fields.strings(rule, "resources"),
                Fields.strings(rule, "resourceNames"),
                Fields.text(rule, "scope"));
    }

    /**
     * @param as the requested resource or an equivalent one
     */
    boolean matches(AdmissionRequest request, ResourceDefinition as) {
        return holds(operations, request.operation().name())
                && holds(groups, as.kind().group())
                && holds(versions, as.kind().version())
                && (names.isEmpty() || names.contains(request.name()))
                && inScope(request)
                && resources.stream().anyMatch(entry -> isAbout(entry, request));
    }

    private static boolean holds(List<String> wanted, String value) {
        return wanted.contains(ALL) || wanted.contains(value);
    }

    private boolean inScope(AdmissionRequest request) {
        return switch (scope) {
            case "Cluster" -> !request.target().definition().namespaced();
            case "Namespaced" -> request.target().definition().namespaced();
            case String _ -> true;
        };
    }

    /** An entry without a slash means the objects themselves, whatever their subresources. */
    private static boolean isAbout(String entry, AdmissionRequest request) {
        int slash = entry.indexOf('/');
        String resource = slash < 0 ? entry : entry.substring(0, slash);
        String subresource = slash < 0 ? "" : entry.substring(slash + 1);
        return (resource.equals(ALL) || resource.equals(request.resource().resource()))
                && (subresource.equals(ALL) || subresource.equals(request.subresource()));
    }
}

package io.trireme.protection.importing;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * An object in the form that Trireme stores.
 *
 * @param unknownFields the decoder's messages about the fields that it dropped
 */
record ImportedObject(GroupResource resource, ObjectNode tree, List<String> unknownFields) {
    String name() {
        return Fields.text(tree, "metadata", "name");
    }

    String namespace() {
        return Fields.text(tree, "metadata", "namespace");
    }

    String path() {
        return namespace().isEmpty() ? name() : namespace() + "/" + name();
    }

    /** The resource as kubectl names it, such as {@code pods} or {@code deployments.apps}. */
    String type() {
        return resource.resource() + (resource.group().isEmpty() ? "" : "." + resource.group());
    }

    String label(String key) {
        return Fields.text(tree, "metadata", "labels", key);
    }

    String annotation(String key) {
        return Fields.text(tree, "metadata", "annotations", key);
    }

    /** The spec of a pod or of a workload's pods; a missing node for other objects. */
    JsonNode podSpec() {
        return switch (type()) {
            case "pods" -> tree.path("spec");
            case "cronjobs.batch" -> tree.at("/spec/jobTemplate/spec/template/spec");
            case "deployments.apps",
                    "daemonsets.apps",
                    "statefulsets.apps",
                    "replicasets.apps",
                    "replicationcontrollers",
                    "jobs.batch" ->
                    tree.at("/spec/template/spec");
            default -> tree.missingNode();
        };
    }

    List<String> finalizers() {
        return Fields.strings(tree, "metadata", "finalizers");
    }

    /** Returns whether the object had any of them. */
    boolean removeFinalizers(List<String> names) {
        boolean found = finalizers().stream().anyMatch(names::contains);
        if (found) {
            tree.withArray("/metadata/finalizers")
                    .removeIf(one -> names.contains(one.asString("")));
        }
        return found;
    }
}

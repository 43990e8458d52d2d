package io.trireme.deploy.importing;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;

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
}

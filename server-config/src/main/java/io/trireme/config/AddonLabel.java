package io.trireme.config;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/** The label with which an add-on marks the objects that it has applied. */
public final class AddonLabel {
    public static final String KEY = "trireme.io/addon";

    private AddonLabel() {}

    /** The name of the add-on that has applied an object. */
    public static Optional<String> find(ObjectNode object) {
        return Optional.of(object.at("/metadata/labels").path(KEY).asString(""))
                .filter(name -> !name.isEmpty());
    }
}

package io.trireme.apiserver.differential;

import tools.jackson.databind.JsonNode;

/**
 * One step in the life of a CustomResourceDefinition.
 *
 * @param version empty for a step that concerns the definition
 * @param name of the object; of a watch, its field selector
 */
record DefinitionStep(Action action, String version, String name, JsonNode body) {
    enum Action {
        /** Creates or changes the definition. The body is its list of versions. */
        DEFINE,
        /** Leaves only the storage version in {@code status.storedVersions}. */
        FORGET_STORED_VERSIONS,
        /** Deletes the definition and creates it again. */
        REINSTALL,
        /** Switches between a conversion webhook and none. */
        SWITCH_CONVERSION,
        /** Opens a watch, which is opened again whenever it ends. */
        WATCH,
        CREATE,
        APPLY,
        PATCH,
        /** Sends the object back as it was read, as a storage migration does. */
        REWRITE,
        PATCH_STATUS,
        PATCH_SCALE,
        DELETE
    }

    /** The same step, without a field of spec in its schemas or its object. */
    DefinitionStep without(String field) {
        JsonNode smaller = body.deepCopy();
        for (JsonNode spec : smaller.findValues("spec")) {
            spec.asObjectOpt().ifPresent(object -> object.remove(field));
            spec.path("properties").asObjectOpt().ifPresent(object -> object.remove(field));
        }
        return new DefinitionStep(action, version, name, smaller);
    }

    @Override
    public String toString() {
        return String.join(" ", action.name(), version, name, body.toString());
    }
}

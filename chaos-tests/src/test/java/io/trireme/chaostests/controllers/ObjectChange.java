package io.trireme.chaostests.controllers;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.Optional;

/**
 * What a revision did to an object.
 *
 * @param json the object from then on; empty if it was deleted
 */
public record ObjectChange(long revision, ObjectId id, Optional<String> json) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** The object, read anew by each call. */
    Optional<JsonNode> object() {
        return json.map(JSON::readTree);
    }

    boolean is(String resource) {
        return id.resource().equals(resource);
    }
}

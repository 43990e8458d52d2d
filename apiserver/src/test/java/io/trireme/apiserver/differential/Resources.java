package io.trireme.apiserver.differential;

import io.trireme.api.codec.YamlTrees;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The data files of this package. */
final class Resources {
    private Resources() {}

    static JsonNode yaml(String name) {
        try (var in = Resources.class.getResourceAsStream(name)) {
            return YamlTrees.parseFile(in.readAllBytes()).value();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

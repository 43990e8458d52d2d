package io.trireme.api.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupVersion;
import io.trireme.api.codec.Json;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.util.List;

class MergedOpenApiTest {
    private static final GroupVersion VERSION = new GroupVersion("ext.example.com", "v1");

    private static final String OWN =
            """
            {"swagger": "2.0", "info": {"title": "Kubernetes", "version": "1.36"},
             "paths": {"/api/v1/pods": {}},
             "definitions": {"Meta": {"type": "object", "description": "here"},
                             "Same": {"type": "string"}}}
            """;

    /** As servers in Go write them, with parameters that paths share. */
    private static final String OTHER =
            """
            {"swagger": "2.0",
             "paths": {
              "/apis/ext.example.com/v1/things": {"get": {
               "parameters": [{"$ref": "#/parameters/limit-1"}],
               "responses": {"200": {"description": "OK", "schema": {"$ref": "#/definitions/Thing"}}}}},
              "/apis/ext.example.com/v10/things": {}, "/version/": {}},
             "parameters": {"limit-1": {"name": "limit", "in": "query", "type": "integer"}},
             "definitions": {
              "Thing": {"type": "object", "properties": {
               "metadata": {"$ref": "#/definitions/Meta"}, "same": {"$ref": "#/definitions/Same"}}},
              "Meta": {"type": "object", "description": "there"},
              "Same": {"type": "string"},
              "Info": {"type": "object"}}}
            """;

    private static JsonNode json(String text) {
        return Json.parse(text.getBytes(UTF_8));
    }

    @Test
    void partHoldsTheVersionsPathsAndWhatTheyNeed() {
        var part = MergedOpenApi.part(json(OTHER), VERSION);
        assertEquals(
                List.of("/apis/ext.example.com/v1/things"),
                List.copyOf(part.path("paths").propertyNames()));
        assertEquals(
                json("{\"name\": \"limit\", \"in\": \"query\", \"type\": \"integer\"}"),
                part.at("/paths/~1apis~1ext.example.com~1v1~1things/get/parameters/0"));
        assertEquals(
                List.of("Thing", "Meta", "Same"),
                List.copyOf(part.path("definitions").propertyNames()));
    }

    @Test
    void definitionOfAnotherMeaningGetsAnotherName() {
        var part = MergedOpenApi.part(json(OTHER), VERSION);
        byte[] merged = MergedOpenApi.v2(OWN.getBytes(UTF_8), List.of(part));
        var definitions = Json.parse(merged).path("definitions");
        assertEquals("here", definitions.at("/Meta/description").asString());
        assertEquals("there", definitions.at("/Meta_v2/description").asString());
        assertEquals(
                "#/definitions/Meta_v2",
                definitions.at("/Thing/properties/metadata/$ref").asString());
        assertEquals(
                "#/definitions/Same", definitions.at("/Thing/properties/same/$ref").asString());
        assertTrue(Json.parse(merged).path("paths").has("/api/v1/pods"));
        assertTrue(OpenApiProtobuf.document(Json.parse(merged)).length > 0);
    }

    @Test
    void documentThatSaysWhatVersionTwoCannotIsRefused() {
        String odd = OTHER.replace("\"in\": \"query\"", "\"in\": \"cookie\"");
        assertThrows(IllegalArgumentException.class, () -> MergedOpenApi.part(json(odd), VERSION));
    }
}

package io.trireme.api.cel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.status.FieldError;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;

import java.util.List;

class CelCheckTest {
    /** The field's name is an argument that has no type. */
    @Test
    void optionalFieldsHaveACost() {
        var schema =
                JsonMapper.shared()
                        .readTree(
                                """
                                {"type": "object", "properties": {"s": {"type": "string"}},
                                 "x-kubernetes-validations": [
                                  {"rule": "self.?s.orValue('x') != 'y'"}]}
                                """);
        assertEquals(List.of(), CelCheck.declared(schema, "schema"));
    }

    private static List<String> wrongFields(String ofField) {
        var schema =
                JsonMapper.shared()
                        .readTree(
                                "{\"type\": \"object\", \"properties\": {\"v\": " + ofField + "}}");
        return CelCheck.declared(schema, "s").stream().map(FieldError::field).toList();
    }

    @Test
    void defaultMustObeyTheRules() {
        String field =
                """
                {"type": "integer", "default": %d, "x-kubernetes-validations": [{"rule": "self > 0"}]}
                """;
        assertEquals(List.of(), wrongFields(field.formatted(1)));
        assertEquals(List.of("s.properties[v].default"), wrongFields(field.formatted(0)));
    }

    @Test
    void ruleThatOuterRulesCannotSeeIsCompiledAlone() {
        String field =
                """
                {"type": "object", "maxItems": 9,
                 "items": {"type": "integer", "x-kubernetes-validations": [{"rule": "%s"}]}}
                """;
        assertEquals(List.of(), wrongFields(field.formatted("self > 0")));
        assertEquals(
                List.of("s.properties[v].items.x-kubernetes-validations[0].rule"),
                wrongFields(field.formatted("self.nothing")));
    }

    @Test
    void parsingAnUnboundedTextIsEstimatedByItsLength() {
        String field =
                """
                {"type": "array", "maxItems": 100, "items": {"type": "string"%s,
                  "x-kubernetes-validations": [{"rule": "isQuantity(self)"}]}}
                """;
        assertEquals(List.of(), wrongFields(field.formatted(", \"maxLength\": 20")));
        assertEquals(
                List.of("s.properties[v].items.x-kubernetes-validations[0].rule"),
                wrongFields(field.formatted("")));
    }
}

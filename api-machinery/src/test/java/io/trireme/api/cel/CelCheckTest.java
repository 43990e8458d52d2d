package io.trireme.api.cel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.status.FieldError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Optional;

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

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    false | {"v": {"properties": {"n": RULED}}} | {"n": 0}
                    false | {"v": {"type": "array", "items": {"properties": {"n": RULED}}}} | [{"n": 0}]
                    true | {"v": {"type": "object", "properties": {"n": RULED, "free": {}}}} | {"n": 0}
                    true | {"v": {"type": "object", "additionalProperties": RULED}} | {"n": 0}
                    """)
    void ruleIsEitherEnforcedOrNamedAsUnevaluated(
            boolean enforced, String properties, String value) {
        String ruled =
                "{\"type\": \"integer\", \"x-kubernetes-validations\": [{\"rule\": \"self > 0\"}]}";
        var json = JsonMapper.shared();
        var schema = json.createObjectNode().put("type", "object");
        schema.set("properties", json.readTree(properties.replace("RULED", ruled)));
        var object = json.createObjectNode().set("v", json.readTree(value));

        assertEquals(List.of(), CelCheck.declared(schema, "s"));
        assertEquals(
                enforced ? 1 : 0,
                CelRules.compile(schema).check(object, Optional.empty()).errors().size());
        assertEquals(
                enforced ? List.of() : List.of("s.properties[v]"),
                CelCheck.unevaluated(schema, "s"));
    }
}

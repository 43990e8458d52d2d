package io.trireme.api.custom;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class SchemaDefaultsTest {
    private static final StructuralSchema SCHEMA =
            StructuralSchema.ofObject(
                    JsonMapper.shared()
                            .readTree(
                                    """
                                    {"type":"object","properties":{
                                      "size":{"type":"integer","default":3},
                                      "note":{"type":"string"},
                                      "box":{"type":"object","default":{},"properties":{
                                        "color":{"type":"string","default":"red"}}},
                                      "list":{"type":"array","items":{"type":"object","properties":{
                                        "on":{"type":"boolean","default":true}}}},
                                      "map":{"type":"object","additionalProperties":{
                                        "type":"object","properties":{
                                          "n":{"type":"integer","default":1}}}}}}
                                    """));

    @Test
    void absentFieldsGetTheirDefaultsAtEveryDepth() {
        assertEquals(
                """
                {"list":[{"on":false},{"on":true}],"map":{"a":{"n":1}},\
                "box":{"color":"red"},"size":3}\
                """,
                applied("{\"list\":[{\"on\":false},{}],\"map\":{\"a\":{}}}"));
    }

    @Test
    void presentValuesStayAndNullsWithDefaultAreReplaced() {
        assertEquals(
                "{\"size\":3,\"note\":null,\"box\":{\"color\":\"blue\"}}",
                applied("{\"size\":null,\"note\":null,\"box\":{\"color\":\"blue\"}}"));
    }

    @Test
    void defaultsAreNotShared() {
        ObjectNode first = (ObjectNode) JsonMapper.shared().readTree("{}");
        SchemaDefaults.apply(first, SCHEMA);
        ((ObjectNode) first.get("box")).put("color", "green");

        assertEquals("{\"box\":{\"color\":\"red\"},\"size\":3}", applied("{}"));
    }

    private static String applied(String json) {
        ObjectNode object = (ObjectNode) JsonMapper.shared().readTree(json);
        SchemaDefaults.apply(object, SCHEMA);
        return object.toString();
    }

    @Test
    void metadataOfAnEmbeddedResourceGetsDefaultsThatItKnows() {
        var schema =
                StructuralSchema.ofObject(
                        JsonMapper.shared()
                                .readTree(
                                        """
                                        {"type":"object","properties":{"pod":{"type":"object","default":{},
                                          "x-kubernetes-embedded-resource":true,"properties":{
                                            "metadata":{"type":"object","default":{"unknown":1},"properties":{
                                              "name":{"type":"string","default":"p"}}}}}}}
                                        """));
        ObjectNode object = JsonMapper.shared().createObjectNode();

        SchemaDefaults.apply(object, schema);

        assertEquals("{\"pod\":{\"metadata\":{\"name\":\"p\"}}}", object.toString());
    }
}

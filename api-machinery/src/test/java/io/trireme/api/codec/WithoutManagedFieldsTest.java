package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WithoutManagedFieldsTest {
    private static final String FIELDS =
            """
            [{"fieldsV1":{"f:a":{"k:{\\"ip\\":\\"10.0.0.7\\"}":{},"k:]}":{}}},"time":null},{"n":-1.5e+3}]\
            """;

    private static String cut(String object) {
        return new String(WithoutManagedFields.ofObject(object.getBytes(UTF_8)), UTF_8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            value = {
                "{'metadata':{'name':'a','managedFields':FIELDS}}|{'metadata':{'name':'a'}}",
                "{'metadata':{'managedFields':FIELDS,'name':'a'}}|{'metadata':{'name':'a'}}",
                "{'metadata':{'managedFields':FIELDS}}|{'metadata':{}}",
                "{'a':[1,{'b':'x,}'}],'metadata':{'n':7,'managedFields':FIELDS},'spec':{}}"
                        + "|{'a':[1,{'b':'x,}'}],'metadata':{'n':7},'spec':{}}"
            })
    void areCutOutOfMetadata(String object, String expected) {
        String json = object.replace('\'', '"').replace("FIELDS", FIELDS);

        assertEquals(expected.replace('\'', '"'), cut(json));
        assertEquals(
                "{\"type\":\"ADDED\",\"object\":" + expected.replace('\'', '"') + "}",
                new String(
                        WithoutManagedFields.ofEvent(
                                ("{\"type\":\"ADDED\",\"object\":" + json + "}").getBytes(UTF_8)),
                        UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "{'metadata':",
                "{'metadata':{'name':'a'}}",
                "{'metadata':{'managedFields':",
                "{'metadata':{'managedFields':[{'a':",
                "{'metadata':{'managedFields':[]",
                "{'metadata':{'managedFields':[] }}",
                "{ 'metadata' : { 'name': ',', 'managedFields': [] } }",
                "{'metadata':{'name\\",
                "{'spec':{'managedFields':[1]}}",
                "{'metadata':{'labels':{'managedFields':[1]}}}",
                "{'spec':{'metadata':{'managedFields':[1]}}}"
            })
    void allElseStaysAsItIs(String text) {
        byte[] json = text.replace('\'', '"').getBytes(UTF_8);

        assertSame(json, WithoutManagedFields.ofObject(json));
    }
}

package io.trireme.api.codec.protobuf;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.GoTime;
import io.trireme.api.codec.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.node.ObjectNode;

import java.time.OffsetDateTime;

/** A server's first list in protobuf encodes every object, so the encoding takes shortcuts. */
class StoredEncodingTest {
    @Test
    void onlyTheObjectsOwnFieldSetsAreCopiedUnparsed() {
        String set = "{\"f:ä\":{\"k:{\\\"a\\\":\\\"}\\\"}\":{}}}";
        byte[] json =
                """
                {"kind":"ControllerRevision","apiVersion":"apps/v1",
                 "metadata":{"name":"é","managedFields":[{"fieldsV1":%1$s},{"fieldsV1":null},{"fieldsV1":{}}]},
                 "data":{"managedFields":[{"fieldsV1":%1$s}],"metadata":{"managedFields":[{"fieldsV1":%1$s}]}}}
                """
                        .formatted(set)
                        .getBytes(UTF_8);
        var whole = (ObjectNode) Json.parse(json);

        var stored = (ObjectNode) Json.parseForProtobuf(json);

        assertEquals(
                set,
                new String(stored.at("/metadata/managedFields/0/fieldsV1").binaryValue(), UTF_8));
        var message = ObjectMessage.of(whole).orElseThrow();
        assertArrayEquals(message.write(whole), message.write(stored));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-02T03:04:05Z",
                "1969-12-31T23:59:59.000001Z",
                "2026-01-02T03:04:05+02:30",
                "+10000-01-01T00:30:00Z"
            })
    void timesAreThoseOfTheJdk(String time) {
        assertEquals(OffsetDateTime.parse(time).toInstant(), GoTime.instant(time));
    }
}

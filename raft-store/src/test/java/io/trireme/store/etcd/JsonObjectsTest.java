package io.trireme.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.Optional;

final class JsonObjectsTest {
    @Test
    void bracketsInStringsDoNotEndAnObject() throws InterruptedException {
        String first = "{\n\t\"a\": [\"}\\\"]\",\"\\\\\"], \"b\":{\"c\":\"#\"}}";
        JsonObjects objects = objects(first + " {}\n");

        assertEquals(Optional.of(first), objects.next());
        assertEquals(Optional.of("{}"), objects.next());
        assertEquals(Optional.empty(), objects.next());
    }

    @Test
    void quoteInAnUnquotedWordCannotHideValuesFromTheLimit() {
        JsonObjects objects = objects("{x\":[" + "0,".repeat(200_000) + "0],y\":1}");

        var failure = assertThrows(StatusRuntimeException.class, objects::next);

        assertEquals(Status.Code.INVALID_ARGUMENT, failure.getStatus().getCode());
    }

    private static JsonObjects objects(String text) {
        var body = new RequestBody(_ -> {});
        body.add(Unpooled.copiedBuffer(text, UTF_8), true);
        return new JsonObjects(body, 1 << 20);
    }
}

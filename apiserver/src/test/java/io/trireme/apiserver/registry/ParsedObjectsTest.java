package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.StoredJson;
import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.util.Map;

final class ParsedObjectsTest {
    private final ParsedObjects parsed = new ParsedObjects();

    private static CachedObject object(long revision, String value) {
        byte[] json = ("{\"metadata\":{},\"value\":\"" + value + "\"}").getBytes(UTF_8);
        return new CachedObject(
                "a", StoredJson.of(json), new Revision(revision), "", "a", Map.of(), Map.of(), 0);
    }

    private ObjectNode tree(CachedObject object) {
        return parsed.findTree(object).orElseThrow();
    }

    @Test
    void eachVersionIsParsedOnce() {
        var first = object(2, "old");

        assertSame(tree(first), tree(first));
        assertEquals("new", tree(object(3, "new")).path("value").asString());
    }

    @Test
    void aLargeObjectIsNotKept() {
        var large = object(2, "x".repeat(5_000));

        assertNotSame(tree(large), tree(large));
    }
}

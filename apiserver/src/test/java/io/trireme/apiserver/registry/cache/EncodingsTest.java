package io.trireme.apiserver.registry.cache;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.trireme.store.Revision;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Optional;

final class EncodingsTest {
    private final Encodings encodings = new Encodings(10_000);

    private byte[] encoded(String form, String path, long revision) {
        var at = new Revision(revision);
        return encodings
                .find(form, path, at)
                .orElseGet(() -> {
                    byte[] encoded = new byte[2_000];
                    encodings.put(form, path, at, encoded);
                    return encoded;
                });
    }

    @Test
    void objectIsEncodedOncePerFormUntilItIsWritten() {
        byte[] row = encoded("row", "a/x", 1);
        byte[] other = encoded("protobuf", "a/x", 1);
        assertNotSame(row, other);
        assertSame(row, encoded("row", "a/x", 1));
        assertSame(other, encoded("protobuf", "a/x", 1));
        assertNotSame(row, encoded("row", "a/x", 2));
    }

    @Test
    void whoReadsThePastDoesNotTakeThePresentFromOthers() {
        byte[] present = encoded("row", "a/x", 2);
        assertNotSame(present, encoded("row", "a/x", 1));
        assertSame(present, encoded("row", "a/x", 2));
    }

    @Test
    void firstOneMadeGoesFirst() {
        byte[] first = encoded("row", "0", 1);
        byte[] last = new byte[0];
        for (int i = 1; i < 5; i++) {
            last = encoded("row", Integer.toString(i), 1);
        }
        assertSame(last, encoded("row", "4", 1));
        assertNotSame(first, encoded("row", "0", 1));
    }

    @Test
    void objectsMakeRoomForEvents() {
        byte[] object = encoded("row", "a/x", 1);
        var event = event(0);
        byte[] line = event.encoded("line", () -> new byte[9_000]);
        assertNotSame(object, encoded("row", "a/x", 1));
        assertSame(line, event.encoded("line", () -> new byte[0]));
    }

    @Test
    void anEmptyEncodingIsNotKept() {
        var event = event(0);
        byte[] nothing = event.encoded("line", () -> new byte[0]);
        assertNotSame(nothing, event.encoded("line", () -> new byte[0]));
    }

    @ParameterizedTest
    @CsvSource({"0, 100000", "100000, 100"})
    void tinyEncodingsDoNotKeepManyEventsOnTheHeap(int objectBytes, int laterEvents) {
        var first = event(objectBytes);
        byte[] line = first.encoded("line", () -> new byte[1]);
        for (int i = 0; i < laterEvents; i++) {
            event(objectBytes).encoded("line", () -> new byte[1]);
        }
        assertNotSame(line, first.encoded("line", () -> new byte[1]));
    }

    private CacheEvent event(int objectBytes) {
        var json = new StoredJson(new byte[objectBytes], 0, 0);
        var object =
                new CachedObject("a/y", json, new Revision(1), "a", "y", Map.of(), Map.of(), 0);
        return new CacheEvent(
                CacheEvent.Type.ADDED, object, Optional.empty(), new Revision(1), encodings);
    }
}

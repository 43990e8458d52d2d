package io.trireme.api.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import org.junit.jupiter.api.Test;

import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;

final class TreeWriterTest {
    @Test
    void longStringsAreWrittenAsByJackson() {
        var mapper = JsonMapper.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();
        for (String special :
                List.of("", "/+=<", "?", "\"", "\\", "\n", "\037", "\177", "é", "😀", "\udc00")) {
            for (int offset : new int[] {0, 47, 48, 55, 600, 20_001}) {
                var tree = mapper.createObjectNode().putNull("a");
                tree.putObject("data").put("k", "x".repeat(offset) + special + "y".repeat(600));
                tree.putArray("b").add(1.5).addObject();

                assertArrayEquals(mapper.writeValueAsBytes(tree), Json.write(tree), special);
            }
        }
    }
}

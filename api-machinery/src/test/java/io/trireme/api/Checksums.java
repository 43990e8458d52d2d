package io.trireme.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.zip.CRC32;

/**
 * A golden file with one checksum per item, for output that is too large to keep. It shows which
 * items changed, not whether they are right. {@code -Dgolden.rewrite} rewrites it.
 */
public final class Checksums {
    private static final Path DIRECTORY = Path.of("src/test/resources/checksums");
    private static final JsonMapper SORTED =
            JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

    private final SortedSet<String> lines = new TreeSet<>();

    /** Ignores the order of an object's fields. */
    public void add(String item, JsonNode content) {
        add(item, SORTED.writeValueAsBytes(content));
    }

    public void add(String item, String content) {
        add(item, content.getBytes(UTF_8));
    }

    public void add(String item, byte[] content) {
        var checksum = new CRC32();
        checksum.update(content);
        lines.add("%s %08x".formatted(item, checksum.getValue()));
    }

    public void assertMatch(String file) throws IOException {
        if (System.getProperty("golden.rewrite") != null) {
            Files.write(Files.createDirectories(DIRECTORY).resolve(file), lines);
        }
        List<String> golden = Files.readAllLines(DIRECTORY.resolve(file));
        assertEquals(
                golden.stream().filter(line -> !lines.contains(line)).toList(),
                lines.stream().filter(line -> !golden.contains(line)).toList(),
                file + ": compare these items with Kubernetes, then run with -Dgolden.rewrite");
    }
}

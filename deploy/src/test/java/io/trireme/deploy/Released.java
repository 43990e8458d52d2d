package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The releases whose names and data are recorded. */
enum Released {
    FIRST("0.1.0"),
    SECOND("0.2.0"),
    THIRD("0.3.0");

    private final String version;

    Released(String version) {
        this.version = version;
    }

    Path file(String name) {
        return Path.of("src/test/resources/released", version, name);
    }

    void assertKept(String list, Set<String> current) throws IOException {
        List<String> released = Files.readAllLines(file(list));
        assertFalse(released.isEmpty(), list);
        assertEquals(
                List.of(),
                released.stream().filter(line -> !current.contains(line)).toList(),
                "released in " + file(list) + " but missing; restore and deprecate it");
    }
}

package io.trireme.node.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class OvercommitTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 1", "2, 2"})
    void onlyTheKernelsDefaultIsReplaced(String before, String after) throws IOException {
        Path sysctl = Files.writeString(directory.resolve("overcommit_memory"), before + "\n");

        Overcommit.allow(sysctl);

        assertEquals(after + "\n", Files.readString(sysctl));
    }

    @Test
    void sysctlThatCannotBeUsedDoesNotStopTheAgent() {
        Overcommit.allow(directory.resolve("missing"));

        assertFalse(Files.exists(directory.resolve("missing")));
    }
}

package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;

final class CommandHintTest {
    @Test
    void defaultClusterNeedsNoDirectory() {
        assertEquals("./trireme up", CommandHint.of("up", DefaultCluster.directory()));
    }

    @Test
    void anotherClustersDirectoryIsQuotedForTheShell() {
        assertEquals(
                "./trireme up --dir '/srv/Ann'\\''s $lab'",
                CommandHint.of("up", Path.of("/srv/Ann's $lab")));
    }
}

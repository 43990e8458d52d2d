package io.trireme.deploy.command.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.Optional;

class WorkDirectoryTest {
    private static final Path FOLDER = Path.of("/data");

    @Test
    void whatFitsIsNoShortage() {
        assertEquals(Optional.empty(), new WorkDirectory(FOLDER, 100, 100).shortage());
    }

    @Test
    void aShortageSaysWhereHowMuchAndWhatToDo() {
        assertEquals(
                Optional.of(
                        "not enough free space in /data: 100 bytes are needed, 99 are free;"
                                + " name a directory on another disk with --work"),
                new WorkDirectory(FOLDER, 100, 99).shortage());
    }
}

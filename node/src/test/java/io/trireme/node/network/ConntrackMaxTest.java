package io.trireme.node.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An ordinary file stands in for the sysctl, which belongs to the whole machine. */
@Tag("linux")
final class ConntrackMaxTest {
    /** Runs a program with the file in place of its last argument. */
    private static final String REDIRECT = "exec \"${@:1:$#-1}\" \"$0\"";

    @TempDir Path directory;
    private final List<String> changes = new ArrayList<>();

    private void sync(Path file, int cores) throws InterruptedException {
        new Sysctls(new Commands(List.of("bash", "-c", REDIRECT, file.toString())), changes::add)
                .syncConntrackMax(cores);
    }

    @ParameterizedTest
    @CsvSource({
        "7680, 1, 131072",
        "262144, 16, 524288",
        "262144, 2, 262144",
        "0, 2, 0",
        "262144, 128, 1048576"
    })
    void tableOnlyGrows(String before, int cores, String after) throws Exception {
        Path file = Files.writeString(directory.resolve("max"), before + "\n");

        sync(file, cores);

        assertEquals(after + "\n", Files.readString(file));
    }

    @Test
    void sysctlThatIsNotWritableIsLeftAlone() throws Exception {
        sync(directory.resolve("missing"), 2);

        assertEquals(List.of(), changes);
    }
}

package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

final class NodeMachineTest {
    @Test
    void onlyMountsInsideTheDataDirectoryAreVolumes() {
        var mountinfo =
                Stream.of("/", "/data", "/data-2/a", "/data/pods/a\\040b", "/data/pods/c\\134")
                        .map(path -> "1 2 0:3 / " + path + " rw - tmpfs tmpfs rw")
                        .toList();
        assertEquals(
                List.of(Path.of("/data/pods/a b"), Path.of("/data/pods/c\\")),
                NodeMachine.mountsBelow(Path.of("/data"), mountinfo));
    }
}

package io.trireme.node.kubelet.stats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The names of block devices. */
record BlockDevices(Path sys) {
    /**
     * @param numbers such as {@code 8:0}; also the result if the device has no name
     */
    String name(String numbers) {
        try {
            Path device = Files.readSymbolicLink(sys.resolve("dev/block").resolve(numbers));
            return "/dev/" + device.getFileName();
        } catch (IOException _) {
            return numbers;
        }
    }
}

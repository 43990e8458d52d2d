package io.trireme.node.kubelet.volume;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The block devices on which a pod's volumes were mounted. An unmount proves little: the file
 * system lives on while another mount namespace has it, and one that hangs has already left the
 * mount table. Only an exclusive open of the device shows that the kernel has released it.
 *
 * @param file has a line of "NAME SEQUENCE" for each device
 */
record MountedDisks(Path file) {
    private static final Path SYSFS = Path.of("/sys/class/block");

    /** Records devices before they are unmounted. */
    void add(Set<String> names) throws IOException {
        Set<String> lines = read();
        for (String name : names) {
            lines.add(identify(name));
        }
        if (!names.isEmpty()) {
            Files.createDirectories(file.getParent());
            Durable.write(file, String.join("\n", lines));
        }
    }

    /**
     * @throws VolumeException if a file system still holds one of the devices
     */
    void requireReleased() throws IOException {
        for (String line : read()) {
            String name = line.split(" ", 2)[0];
            if (Files.exists(SYSFS.resolve(name)) && identify(name).equals(line) && isHeld(name)) {
                throw new VolumeException(
                        "/dev/" + name + " is still mounted, perhaps in another mount namespace");
            }
        }
        Files.deleteIfExists(file);
    }

    /** Since Linux 5.15, a device that takes over a name has another sequence number. */
    private static String identify(String name) throws IOException {
        Path sequence = SYSFS.resolve(name).resolve("diskseq");
        return name + " " + (Files.exists(sequence) ? Files.readString(sequence).strip() : "0");
    }

    private static boolean isHeld(String name) throws IOException {
        try {
            Descriptor.openExclusive(FileName.of("/dev/" + name.replace('!', '/'))).close();
            return false;
        } catch (SystemCallException e) {
            e.rethrowUnless(SystemCallException.EBUSY, SystemCallException.ENXIO);
            return e.is(SystemCallException.EBUSY);
        }
    }

    private Set<String> read() throws IOException {
        return new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }
}

package io.trireme.node.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A text that differs after each reboot, and between a machine and a copy of its disk. */
public final class BootId {
    /** The position of the start time in /proc/PID/stat, counted from after the command. */
    private static final int START_TIME_FIELD = 19;

    private BootId() {}

    /** A node in a container shares the kernel's boot id, but has a first process of its own. */
    public static String read() throws IOException {
        Path kernel = Path.of("/proc/sys/kernel/random/boot_id");
        Path init = Path.of("/proc/1/stat");
        String id = Files.isReadable(kernel) ? Files.readString(kernel).strip() : "";
        if (!Files.isReadable(init)) {
            return id;
        }
        String stat = Files.readString(init);
        return id
                + " "
                + stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[START_TIME_FIELD];
    }
}

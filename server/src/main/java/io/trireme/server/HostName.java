package io.trireme.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The machine's name as its kernel has it: nobody is asked over the network. */
final class HostName {
    private static final Path FILE = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    /** Without its domain, so that it may be a label's value. */
    static String find() throws IOException {
        return Files.readString(FILE).strip().split("\\.", 2)[0];
    }
}

package io.trireme.node.kubelet.fence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The fence's clock. Unlike {@link System#nanoTime}, it includes suspend and a shell can read it.
 */
final class Uptime {
    private static final Path FILE = Path.of("/proc/uptime");

    private Uptime() {}

    static long millis() {
        try {
            String text = Files.readString(FILE);
            return Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", "")) * 10;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

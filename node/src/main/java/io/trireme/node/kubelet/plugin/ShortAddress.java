package io.trireme.node.kubelet.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The address of a socket with a path of any length. A plugin chooses a name that fits below {@code
 * /var/lib/kubelet}, and the agent's directory is longer.
 *
 * @param link a temporary symlink to the socket, if its path is too long
 */
record ShortAddress(Path socket, Optional<Path> link) implements AutoCloseable {
    /** The JDK's limit on Linux. */
    private static final int BYTES_MAX = 106;

    static ShortAddress of(Path socket) throws IOException {
        if (socket.toString().getBytes(UTF_8).length <= BYTES_MAX) {
            return new ShortAddress(socket, Optional.empty());
        }
        Path directory = Files.createTempDirectory("trireme-socket-");
        try {
            Path link = Files.createSymbolicLink(directory.resolve("s"), socket.toAbsolutePath());
            return new ShortAddress(socket, Optional.of(link));
        } catch (IOException e) {
            Files.delete(directory);
            throw e;
        }
    }

    UnixDomainSocketAddress address() {
        return UnixDomainSocketAddress.of(link.orElse(socket));
    }

    @Override
    public void close() throws IOException {
        if (link.isPresent()) {
            Files.deleteIfExists(link.get());
            Files.deleteIfExists(link.get().getParent());
        }
    }
}

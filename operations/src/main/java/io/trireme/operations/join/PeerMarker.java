package io.trireme.operations.join;

import io.trireme.common.io.Durable;
import io.trireme.config.ServerConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that says that servers have joined a cluster whose first server still lists only itself as
 * a member. It tells that server, even without its data, that it is not the only one.
 */
public final class PeerMarker {
    private PeerMarker() {}

    public static Path file(ServerConfig config) {
        return config.pkiDir().resolve(config.name() + "-has-peers");
    }

    static void write(ServerConfig config) throws IOException {
        if (config.members().size() == 1) {
            Files.writeString(file(config), "Other servers have joined this server's cluster.\n");
            Durable.sync(file(config));
            Durable.sync(config.pkiDir());
        }
    }
}

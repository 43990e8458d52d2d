package io.trireme.deploy.join;

import io.trireme.api.io.Durable;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ServerConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that says that servers have joined a cluster whose first server still lists only itself as
 * a member. Without it, that server would bootstrap a second cluster after losing its data.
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

    /**
     * @throws ConfigException if the server would bootstrap a second cluster
     */
    public static void requireData(ServerConfig config) throws IOException {
        if (config.join() || config.members().size() > 1 || !Files.exists(file(config))) {
            return;
        }
        if (Files.isDirectory(config.dataDir())) {
            try (var files = Files.list(config.dataDir())) {
                if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
                    return;
                }
            }
        }
        throw new ConfigException(
                "%s is empty, but other servers have joined this cluster, so starting would create a second one; run `trireme leave --force` and join again, or restore a backup if all servers are lost"
                        .formatted(config.dataDir()));
    }
}

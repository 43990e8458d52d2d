package io.trireme.node.kubelet.image;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The operator's files that say where a node gets images. They need not exist.
 *
 * @param archiveDirectory holds the archives to import
 * @param registryConfig names mirrors and CAs
 */
public record ImageFiles(Optional<Path> archiveDirectory, Optional<Path> registryConfig) {
    public static final ImageFiles NONE = new ImageFiles(Optional.empty(), Optional.empty());

    public ImageFiles {
        archiveDirectory = archiveDirectory.map(Path::toAbsolutePath);
        registryConfig = registryConfig.map(Path::toAbsolutePath);
    }
}

package io.trireme.node.kubelet.logs;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.kubelet.pod.ContainerInstance;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The symlinks {@code POD_NAMESPACE_CONTAINER-ID.log} to container logs, in the directory {@code
 * containers} beside that of the pods' logs. Log shippers take a log's origin from these names.
 */
public final class LogLinks {
    private static final Logger log = LoggerFactory.getLogger(LogLinks.class);
    private static final String SUFFIX = ".log";
    private static final int NAME_BYTES_MAX = 255;

    private final Path podLogs;
    private final Path directory;

    public LogLinks(Path podLogs) {
        this.podLogs = podLogs;
        this.directory = podLogs.resolveSibling("containers");
    }

    /** A failure is logged: the container runs without its link. */
    public void create(Pod pod, ContainerInstance instance, Path target) {
        Path link = link(pod, instance);
        try {
            Files.createDirectories(directory);
            if (!Files.isSymbolicLink(link)) {
                Files.createSymbolicLink(link, target);
            }
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("link", link)
                    .addKeyValue("reason", e.toString())
                    .log("cannot link a container's log");
        }
    }

    public void remove(Pod pod, ContainerInstance instance) throws IOException {
        Path link = link(pod, instance);
        if (Files.isSymbolicLink(link)) {
            Files.deleteIfExists(link);
        }
    }

    /** Removes the links of removed pods. A log file itself is missing briefly at each rotation. */
    public void removeDangling() throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (var links = Files.newDirectoryStream(directory, Files::isSymbolicLink)) {
            for (Path link : links) {
                try {
                    Path target = Files.readSymbolicLink(link);
                    if (target.startsWith(podLogs) && Files.notExists(target.getParent())) {
                        Files.delete(link);
                    }
                } catch (NoSuchFileException _) {
                    // The worker of another pod has removed it.
                }
            }
        }
    }

    private Path link(Pod pod, ContainerInstance instance) {
        String name =
                "%s_%s_%s-%s"
                        .formatted(
                                pod.getMetadata().getName(),
                                pod.getMetadata().getNamespace(),
                                instance.name(),
                                instance.id());
        return directory.resolve(
                name.substring(0, Math.min(name.length(), NAME_BYTES_MAX - SUFFIX.length()))
                        + SUFFIX);
    }
}

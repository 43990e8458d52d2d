package io.trireme.node.kubelet.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.kubelet.logs.LogLinks;
import io.trireme.node.kubelet.pod.ContainerInstance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of pods other than volumes: {@code /etc/hosts} and termination logs below {@code
 * ROOT/UID}, and logs below {@code LOGS/NAMESPACE_NAME_UID}, where log collectors expect them. No
 * container can create an entry in these directories.
 */
final class PodFiles {
    private static final Pattern LOG_DIRECTORY =
            Pattern.compile("[^_]+_[^_]+_([0-9a-f-]{36}|[0-9a-f]{32})");

    private final Path root;
    private final Path logs;
    private final LogLinks links;

    PodFiles(Path root, Path logs) {
        this.root = root;
        this.logs = logs;
        this.links = new LogLinks(logs);
    }

    static String readIfExists(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
    }

    Path logDirectory(Pod pod) {
        var metadata = pod.getMetadata();
        String name = metadata.getNamespace() + "_" + metadata.getName();
        // A file name has at most 255 bytes, and the uid must stay whole.
        int length = Math.min(name.length(), 254 - metadata.getUid().length());
        return logs.resolve(name.substring(0, length) + "_" + metadata.getUid());
    }

    void createDirectories(Pod pod) throws IOException {
        chmod(Files.createDirectories(directory(pod)), "rwxr-x---");
        Files.createDirectories(logDirectory(pod));
    }

    /** Writes in place, because the pod's running containers have this very file mounted. */
    Path writeHosts(Pod pod, String text) throws IOException {
        createDirectories(pod);
        Path file = directory(pod).resolve("etc-hosts");
        if (!holds(file, text.getBytes(UTF_8))) {
            chmod(Files.writeString(file, text), "rw-r--r--");
        }
        return file;
    }

    /** A container can enlarge the file at any moment, so the read has a limit. */
    private static boolean holds(Path file, byte[] content) throws IOException {
        try (var input = Files.newInputStream(file)) {
            return Arrays.equals(content, input.readNBytes(content.length + 1));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Creates the container's log directory, and returns its empty termination log. */
    Path prepareInstance(Pod pod, String container, int attempt) throws IOException {
        createDirectories(pod);
        Files.createDirectories(logDirectory(pod).resolve(container));
        return chmod(Files.writeString(terminationLog(pod, container, attempt), ""), "rw-rw-rw-");
    }

    void linkLog(Pod pod, ContainerInstance instance) {
        links.create(
                pod,
                instance,
                logDirectory(pod).resolve(instance.name()).resolve(instance.attempt() + ".log"));
    }

    void removeInstance(Pod pod, ContainerInstance instance) throws IOException {
        links.remove(pod, instance);
        Files.deleteIfExists(terminationLog(pod, instance.name(), instance.attempt()));
        for (Path log : entries(logDirectory(pod).resolve(instance.name()))) {
            // Rotated files have a suffix.
            if (log.getFileName().toString().startsWith(instance.attempt() + ".log")) {
                Files.deleteIfExists(log);
            }
        }
    }

    void removePod(String uid) throws IOException {
        for (Path directory : entries(logs)) {
            if (directory.getFileName().toString().endsWith("_" + uid)) {
                deleteTree(directory);
            }
        }
        links.removeDangling();
        deleteTree(root.resolve(uid));
    }

    /** The pods that have files or logs. */
    Set<String> podUids() {
        try {
            var logged =
                    entries(logs).stream()
                            .map(entry -> LOG_DIRECTORY.matcher(entry.getFileName().toString()))
                            .filter(Matcher::matches)
                            .map(name -> name.group(1));
            return Stream.concat(
                            logged,
                            entries(root).stream().map(entry -> entry.getFileName().toString()))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path directory(Pod pod) {
        return root.resolve(pod.getMetadata().getUid());
    }

    private Path terminationLog(Pod pod, String container, int attempt) {
        return directory(pod).resolve(container + "." + attempt + ".termination-log");
    }

    private static Path chmod(Path path, String mode) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    private static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : entries(path)) {
                deleteTree(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }
}

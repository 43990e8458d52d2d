package io.trireme.node.kubelet.staticpod;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The static pods of a directory. For one thread. */
public final class ManifestDirectory {
    private static final Logger log = LoggerFactory.getLogger(ManifestDirectory.class);
    private static final int BYTES_MAX = 3 << 20;

    /**
     * A file is parsed again when its content changes.
     *
     * @param pod its last valid one
     * @param fault why the content is invalid
     */
    private record Manifest(ByteBuffer content, Optional<Pod> pod, Optional<String> fault) {}

    private final Path directory;
    private final String nodeName;
    private final SortedMap<Path, Manifest> manifests = new TreeMap<>();

    /** The problems of the last scan, so that each is logged once. */
    private Map<Path, String> problems = Map.of();

    public ManifestDirectory(Path directory, String nodeName) {
        this.directory = directory;
        this.nodeName = nodeName;
    }

    /**
     * Reads the files whose names do not begin with a dot. A missing directory is empty. Of two
     * pods with the same name, the first by file name is used.
     *
     * @throws IOException if the directory cannot be listed
     */
    public ManifestScan scan() throws IOException {
        List<Path> files = files();
        manifests.keySet().retainAll(files);
        var found = new TreeMap<Path, String>();
        var keys = new HashSet<ObjectKey>();
        var scan = new ManifestScan(new TreeMap<>(), new TreeMap<>());
        for (Path file : files) {
            String name = file.getFileName().toString();
            read(file).ifPresent(fault -> found.put(file, fault));
            Optional<Pod> pod = findLastValid(file);
            if (pod.isEmpty()) {
                scan.unreadable().put(name, found.get(file));
            } else if (keys.add(ObjectKey.of(pod.get()))) {
                scan.pods().put(name, pod.get());
            } else {
                found.put(file, "an earlier file also defines the pod " + ObjectKey.of(pod.get()));
            }
        }
        found.forEach((file, problem) -> {
            if (!problem.equals(problems.get(file))) {
                log.atError()
                        .addKeyValue("file", file)
                        .addKeyValue("reason", problem)
                        .log("ignoring an invalid static pod manifest");
            }
        });
        problems = found;
        return scan;
    }

    private List<Path> files() throws IOException {
        if (Files.isRegularFile(directory)) {
            return List.of(directory);
        }
        if (Files.notExists(directory, NOFOLLOW_LINKS)) {
            return List.of();
        }
        try (var entries = Files.list(directory)) {
            return entries.filter(ManifestDirectory::mayBeManifest).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            throw new IOException(
                    "cannot list the static pod manifests in " + directory + ": " + e, e);
        }
    }

    /** An entry whose type cannot be read, such as a broken link, has not been removed. */
    private static boolean mayBeManifest(Path entry) {
        if (entry.getFileName().toString().startsWith(".")) {
            return false;
        }
        try {
            return Files.readAttributes(entry, BasicFileAttributes.class).isRegularFile();
        } catch (IOException _) {
            return !Files.notExists(entry, NOFOLLOW_LINKS);
        }
    }

    /** Returns the file's fault, if it has one. */
    private Optional<String> read(Path file) {
        byte[] bytes;
        try (var input = Files.newInputStream(file)) {
            bytes = input.readNBytes(BYTES_MAX + 1);
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
        if (bytes.length > BYTES_MAX) {
            return Optional.of("the file is larger than 3 MiB");
        }
        Manifest known = manifests.get(file);
        if (known == null || !known.content().equals(ByteBuffer.wrap(bytes))) {
            manifests.put(file, parse(file, bytes));
        }
        return manifests.get(file).fault();
    }

    private Manifest parse(Path file, byte[] bytes) {
        var content = ByteBuffer.wrap(bytes);
        try {
            var manifest = StaticPodManifest.parse(bytes, nodeName);
            if (!manifest.warnings().isEmpty()) {
                log.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("warnings", manifest.warnings())
                        .log("static pod manifest has fields that are ignored");
            }
            return new Manifest(content, Optional.of(manifest.pod()), Optional.empty());
        } catch (IllegalArgumentException e) {
            return new Manifest(content, findLastValid(file), Optional.of(e.getMessage()));
        }
    }

    private Optional<Pod> findLastValid(Path file) {
        return Optional.ofNullable(manifests.get(file)).flatMap(Manifest::pod);
    }
}

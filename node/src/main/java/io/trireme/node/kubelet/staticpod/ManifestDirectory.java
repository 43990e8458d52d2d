package io.trireme.node.kubelet.staticpod;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The static pods of a directory. For one thread. */
public final class ManifestDirectory {
    private static final Logger log = LoggerFactory.getLogger(ManifestDirectory.class);
    private static final int BYTES_MAX = 3 << 20;

    /** A file is parsed again when its content changes. The pod is its last valid one. */
    private record Manifest(ByteBuffer content, Optional<Pod> pod) {}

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
    public List<Pod> scan() throws IOException {
        List<Path> files = files();
        manifests.keySet().retainAll(files);
        var found = new TreeMap<Path, String>();
        var pods = new LinkedHashMap<ObjectKey, Pod>();
        for (Path file : files) {
            try {
                read(file);
            } catch (IOException e) {
                found.put(file, e.toString());
            }
            Optional<Pod> pod = Optional.ofNullable(manifests.get(file)).flatMap(Manifest::pod);
            if (pod.isPresent() && pods.putIfAbsent(ObjectKey.of(pod.get()), pod.get()) != null) {
                found.put(file, "an earlier file also defines the pod " + ObjectKey.of(pod.get()));
            }
        }
        found.forEach((file, problem) -> {
            if (!problem.equals(problems.get(file))) {
                logIgnored(file, problem);
            }
        });
        problems = found;
        return List.copyOf(pods.values());
    }

    private List<Path> files() throws IOException {
        if (Files.isRegularFile(directory)) {
            return List.of(directory);
        }
        try (var entries = Files.list(directory)) {
            return entries.filter(file ->
                            !file.getFileName().toString().startsWith(".")
                                    && Files.isRegularFile(file))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    private void read(Path file) throws IOException {
        byte[] bytes;
        try (var input = Files.newInputStream(file)) {
            bytes = input.readNBytes(BYTES_MAX + 1);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException("the file is larger than 3 MiB");
        }
        Optional<Manifest> before = Optional.ofNullable(manifests.get(file));
        var content = ByteBuffer.wrap(bytes);
        if (before.filter(known -> known.content().equals(content)).isEmpty()) {
            manifests.put(
                    file,
                    new Manifest(
                            content, parse(file, bytes).or(() -> before.flatMap(Manifest::pod))));
        }
    }

    private Optional<Pod> parse(Path file, byte[] bytes) {
        try {
            var manifest = StaticPodManifest.parse(bytes, nodeName);
            if (!manifest.warnings().isEmpty()) {
                log.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("warnings", manifest.warnings())
                        .log("static pod manifest has fields that are ignored");
            }
            return Optional.of(manifest.pod());
        } catch (IllegalArgumentException e) {
            logIgnored(file, e.getMessage());
            return Optional.empty();
        }
    }

    private static void logIgnored(Path file, String reason) {
        log.atError()
                .addKeyValue("file", file)
                .addKeyValue("reason", reason)
                .log("ignoring an invalid static pod manifest");
    }
}

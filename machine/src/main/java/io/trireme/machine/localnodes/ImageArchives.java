package io.trireme.machine.localnodes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;
import io.trireme.node.kubelet.image.BusyboxImages;
import io.trireme.node.linux.Commands;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * The image archives in a cluster's directory. Nodes keep their images in memory, so each boot
 * imports these again.
 */
record ImageArchives(Path directory) {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration READ_LIMIT = Duration.ofMinutes(5);
    private static final String SUFFIX = ".tar";

    /** An uncompressed copy of a user's archive, deleted on close unless it was kept. */
    record Staged(Path file, SortedSet<String> names) implements AutoCloseable {
        /** Replaces the archive that has the same names, if there is one. */
        void keep() throws IOException {
            String id = UUID.nameUUIDFromBytes(names.toString().getBytes(UTF_8)).toString();
            Durable.replace(file, file.resolveSibling(id + SUFFIX));
        }

        @Override
        public void close() throws IOException {
            Files.deleteIfExists(file);
        }
    }

    /** All archives, oldest first, so that the newest image of a name wins. */
    List<Path> all() throws IOException, InterruptedException {
        Path builtIn = Files.createDirectories(directory).resolve("busybox" + SUFFIX);
        if (Files.notExists(builtIn)) {
            buildBuiltIn(Prerequisites.program("busybox"), staging());
            Durable.replace(staging(), builtIn);
        }
        var archives = new ArrayList<Path>();
        try (var files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            files.forEach(archives::add);
        }
        archives.sort(Comparator.comparingLong(file -> file.toFile().lastModified()));
        return archives;
    }

    static void buildBuiltIn(Path busybox, Path archive) throws IOException, InterruptedException {
        try {
            BusyboxImages.build(busybox, archive);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    /**
     * @throws ConfigException if the file is not an archive of named images
     */
    Staged stage(Path source) throws IOException, InterruptedException {
        if (Files.isDirectory(source)) {
            throw new ConfigException(source + " is a directory, not an image archive");
        }
        Files.createDirectories(directory);
        try {
            copyUncompressed(source);
            return new Staged(staging(), names(source));
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(staging());
            throw e;
        }
    }

    private void copyUncompressed(Path source) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(source))) {
            in.mark(2);
            boolean gzip = (in.read() | in.read() << 8) == GZIPInputStream.GZIP_MAGIC;
            in.reset();
            try (var content = gzip ? new GZIPInputStream(in) : in) {
                Files.copy(content, staging(), StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (ZipException | EOFException e) {
            throw new ConfigException(source + " is a damaged gzip file: " + e.getMessage(), e);
        }
    }

    private SortedSet<String> names(Path source) throws InterruptedException {
        JsonNode docker = read(source, "manifest.json");
        JsonNode oci = read(source, "index.json");
        if (docker.isMissingNode() && oci.isMissingNode()) {
            throw new ConfigException(
                    source
                            + " is not an image archive; create one with: docker save -o FILE IMAGE");
        }
        var names = new TreeSet<String>();
        docker.forEach(image -> image.path("RepoTags").forEach(tag -> names.add(tag.asString(""))));
        if (names.isEmpty()) {
            for (JsonNode image : oci.path("manifests")) {
                JsonNode annotations = image.path("annotations");
                String reference =
                        annotations.path("org.opencontainers.image.ref.name").asString("");
                names.add(annotations.path("io.containerd.image.name").asString(reference));
            }
        }
        // An OCI reference may be a bare tag, which no pod could name.
        names.removeIf(name -> !name.contains(":"));
        if (names.isEmpty()) {
            throw new ConfigException(
                    source + " holds no image with a name; save it by NAME:TAG, not by ID");
        }
        return names;
    }

    /** A JSON file at the top of the staged archive; a missing node if there is none. */
    private JsonNode read(Path source, String name) throws InterruptedException {
        for (String member : List.of(name, "./" + name)) {
            var command =
                    List.of(
                            "tar",
                            "--extract",
                            "--to-stdout",
                            "--occurrence",
                            "--file=" + staging(),
                            member);
            var result = new Commands().execute(command, "", READ_LIMIT);
            if (result.exitCode() == 0) {
                try {
                    return JSON.readTree(result.stdout());
                } catch (JacksonException e) {
                    throw new ConfigException(
                            name + " in " + source + " is not JSON: " + e.getOriginalMessage(), e);
                }
            }
        }
        return JSON.missingNode();
    }

    private Path staging() {
        return directory.resolve("incoming");
    }
}

package io.trireme.operations.addons;

import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.StreamSupport;

/** The reader of the operator's file or directory. */
public final class ManifestFiles {
    private static final String EXTENSION = "(?i)\\.(ya?ml|json)$";

    /** No larger object can be applied, and its tree could fill the server that plans it. */
    private static final int OBJECT_BYTES_MAX = 3 << 20;

    private final List<Manifest> manifests = new ArrayList<>();
    private int bytesLeft = Bundle.TEXT_BYTES_MAX;

    private ManifestFiles() {}

    /** The add-on's default name: that of the file without its extension, or of the directory. */
    public static String name(Path source) {
        Path last = source.toAbsolutePath().normalize().getFileName();
        return String.valueOf(last)
                .replaceFirst(EXTENSION, "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]+", "-")
                .replaceAll("^-|-$", "");
    }

    /**
     * Reads a file, or the YAML and JSON files below a directory, except hidden ones.
     *
     * @throws ConfigException with the file and line of what is wrong
     */
    public static ManifestFiles read(Path source) throws IOException {
        if (Files.exists(source.resolve("Chart.yaml"))) {
            throw new ConfigException(
                    source + " is a Helm chart; run `trireme addon add --chart " + source + "`");
        }
        if (Files.notExists(source)) {
            throw new ConfigException(source + " does not exist");
        }
        var reader = new ManifestFiles();
        boolean directory = Files.isDirectory(source);
        for (Path file : directory ? list(source) : List.of(source)) {
            try (InputStream in = Files.newInputStream(file)) {
                reader.add(in, (directory ? source.relativize(file) : file.getFileName()) + "");
            }
        }
        return reader.finish(source.toString());
    }

    /** As {@link #read(Path)}, for the standard input. */
    public static ManifestFiles read(InputStream in) throws IOException {
        var reader = new ManifestFiles();
        reader.add(in, "stdin");
        return reader.finish("the standard input");
    }

    private static List<Path> list(Path directory) throws IOException {
        try (var files = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(file -> !isHidden(directory.relativize(file)))
                    .filter(ManifestFiles::isManifest)
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static boolean isManifest(Path file) {
        // It may stand for a directory of manifests, whose objects would be pruned.
        if (!Files.exists(file)) {
            throw new ConfigException(file + " is a broken link, or cannot be read");
        }
        return file.toString().matches("(?s).*" + EXTENSION) && !Files.isDirectory(file);
    }

    private static boolean isHidden(Path relative) {
        return StreamSupport.stream(relative.spliterator(), false)
                .anyMatch(part -> part.toString().startsWith("."));
    }

    private void add(InputStream in, String file) throws IOException {
        byte[] bytes = in.readNBytes(bytesLeft + 1);
        bytesLeft -= bytes.length;
        if (bytesLeft < 0) {
            throw Bundle.tooLarge();
        }
        String text = decode(bytes, file);
        // A generator that fails leaves such a file, and its objects would be pruned.
        if (text.isBlank()) {
            throw new ConfigException(file + " is empty");
        }
        for (Manifest manifest : ManifestText.parse(file, text)) {
            if (manifest.json().length() > OBJECT_BYTES_MAX) {
                throw new ConfigException(
                        "%s: %s is larger than a request to the API may be, which is 3 MiB"
                                .formatted(manifest.place(), manifest.written()));
            }
            manifests.add(manifest);
        }
    }

    /** Decodes an operator's file, whose wrong encoding is the operator's error. */
    public static String decode(byte[] bytes, String file) {
        try {
            return TextFiles.decode(bytes, file);
        } catch (IOException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    private ManifestFiles finish(String source) {
        // Without this check, a template that yields only comments would prune everything.
        if (manifests.isEmpty()) {
            throw new ConfigException(source + " holds no objects");
        }
        return this;
    }

    /**
     * Returns the manifests for a {@link Change}.
     *
     * @param namespace for the objects that name none
     */
    public String pack(String namespace) {
        return new Bundle(namespace, manifests).pack();
    }
}

package io.trireme.node.kubelet.image;

import tools.jackson.databind.JsonNode;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPInputStream;

/** A file from {@code docker save}, or an OCI archive. It may be compressed with gzip. */
record ArchiveFile(Path path) {
    private static final String DOCKER_INDEX = "manifest.json";
    private static final String OCI_INDEX = "index.json";
    private static final String OCI_MARKER = "oci-layout";
    private static final int BUFFER_BYTES = 64 * 1024;

    /**
     * @param imported the name that containerd's import gives the image
     * @param digest of its top manifest or index; {@code docker save} may have none
     */
    record Image(String imported, ImageReference reference, Optional<String> digest) {
        /** The further names by which pods must find it. */
        List<String> aliases() {
            var names = new ArrayList<>(List.of(reference.canonical()));
            digest.ifPresent(known -> names.add(reference.withDigest(known).canonical()));
            return names.stream().filter(name -> !name.equals(imported)).distinct().toList();
        }
    }

    /** The tar stream. */
    InputStream open() throws IOException {
        var in = new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES);
        try {
            in.mark(2);
            boolean gzip = (in.read() | in.read() << Byte.SIZE) == GZIPInputStream.GZIP_MAGIC;
            in.reset();
            return gzip ? new GZIPInputStream(in, BUFFER_BYTES) : in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /**
     * Checks that the archive is complete, and returns its named images. containerd would name an
     * image whose layers are cut off, in place of a good one.
     */
    List<Image> images() throws IOException {
        Map<String, byte[]> files;
        try (InputStream in = open()) {
            files = Tar.read(in, Set.of(DOCKER_INDEX, OCI_INDEX, OCI_MARKER), Manifests.BYTES_MAX);
            // The checksum of gzip comes last.
            in.transferTo(OutputStream.nullOutputStream());
        } catch (EOFException e) {
            throw new IOException("it is incomplete", e);
        }
        List<Image> images;
        if (files.containsKey(OCI_MARKER) && files.containsKey(OCI_INDEX)) {
            images = ociImages(Manifests.parse(files.get(OCI_INDEX)));
        } else if (files.containsKey(DOCKER_INDEX)) {
            images = dockerImages(Manifests.parse(files.get(DOCKER_INDEX)));
        } else {
            throw new IOException(
                    "it has neither manifest.json nor index.json; create it with `docker save`");
        }
        if (images.isEmpty()) {
            throw new IOException(
                    "its images have no names; save them by name, such as example.com/app:1");
        }
        return images;
    }

    private static List<Image> ociImages(JsonNode index) throws IOException {
        var images = new ArrayList<Image>();
        for (JsonNode entry : index.path("manifests")) {
            JsonNode annotations = entry.path("annotations");
            String name =
                    annotations
                            .path("io.containerd.image.name")
                            .stringValueOpt()
                            .orElse(
                                    Manifests.text(
                                            annotations.path("org.opencontainers.image.ref.name")));
            // Without one of these characters it is only a tag.
            if (name.matches("(?s).*[/:@].*")) {
                var digest =
                        Optional.of(Manifests.text(entry.path("digest")))
                                .filter(Manifests.DIGEST.asMatchPredicate());
                images.add(new Image(name, parse(name), digest));
            }
        }
        return images;
    }

    private static List<Image> dockerImages(JsonNode manifest) throws IOException {
        var images = new ArrayList<Image>();
        for (JsonNode entry : manifest) {
            for (JsonNode tag : entry.path("RepoTags")) {
                ImageReference reference = parse(Manifests.text(tag));
                images.add(new Image(reference.canonical(), reference, Optional.empty()));
            }
        }
        return images;
    }

    private static ImageReference parse(String name) throws IOException {
        return ImageReference.parse(name)
                .filter(_ -> !name.startsWith("-"))
                .orElseThrow(() -> new IOException("\"" + name + "\" is not an image name"));
    }
}

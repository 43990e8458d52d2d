package io.trireme.node.kubelet.image;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.api.text.Sha256;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

final class ImageStreamTest implements ImageStream.Store {
    private static final String LAYER = "application/vnd.oci.image.layer.v1.tar";

    private final Map<String, byte[]> blobs = new HashMap<>();
    private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
    private final String config = add("{`rootfs`:{`diff_ids`:[`a`,`a`]}}");
    private final String layer = add("the layer");
    private final String manifest = manifest(entry(layer, LAYER), "");
    private final String index = index(manifest);

    @Override
    public byte[] readDocument(String digest) {
        return blobs.get(digest);
    }

    @Override
    public void copy(String digest, OutputStream out) throws IOException {
        out.write(blobs.get(digest));
    }

    private String add(String text) {
        byte[] bytes = text.replace('`', '"').getBytes(ISO_8859_1);
        blobs.put("sha256:" + Sha256.hex(bytes), bytes);
        return "sha256:" + Sha256.hex(bytes);
    }

    private String entry(String digest, String type) {
        return "`mediaType`:`%s`,`digest`:`%s`,`size`:%d"
                .formatted(type, digest, blobs.get(digest).length);
    }

    private String manifest(String layerEntry, String more) {
        return add(
                "{`config`:{%s},`layers`:[{%s},{%2$s}]%s}"
                        .formatted(entry(config, "config"), layerEntry, more));
    }

    private String index(String child) {
        return add(
                "{`manifests`:[{`platform`:{`os`:`unknown`}},{%s,`platform`:{`os`:`linux`,`architecture`:`%s`}}]}"
                        .formatted(entry(child, "manifest"), Manifests.ARCHITECTURE));
    }

    private byte[] send(String root) throws Exception {
        var stream = new ByteArrayOutputStream();
        ImageStream.of(this, root).send(this, stream);
        return stream.toByteArray();
    }

    private List<String> receive(byte[] stream, String image, String digest) throws IOException {
        archive.reset();
        return ImageStream.receive(
                new ByteArrayInputStream(stream),
                ImageReference.parse(image).orElseThrow(),
                digest,
                archive);
    }

    private byte[] file(String name) throws IOException {
        return Tar.read(new ByteArrayInputStream(archive.toByteArray()), Set.of(name), 9999)
                .get(name);
    }

    private JsonNode entries() throws IOException {
        return Manifests.parse(file("index.json")).path("manifests");
    }

    private String rejection(byte[] stream, String image, String digest) {
        var failure = assertThrows(IOException.class, () -> receive(stream, image, digest));
        assertFalse(archive.toString(ISO_8859_1).contains("index.json"));
        return failure.getMessage();
    }

    @Test
    void tagAndDigestAreNamesForLaterAndNotInTheArchive() throws Exception {
        List<String> names = receive(send(index), "app:1", index);

        assertEquals(List.of("docker.io/library/app@" + index, "docker.io/library/app:1"), names);
        assertEquals(
                List.of(ImageStream.provisionalName(ImageReference.parse("app:1").orElseThrow())),
                entries().findValuesAsString("io.containerd.image.name"));
        for (String digest : List.of(index, manifest, config, layer)) {
            assertArrayEquals(blobs.get(digest), file("blobs/" + digest.replace(':', '/')));
        }
    }

    @Test
    void everyChangedByteIsNoticed() throws Exception {
        byte[] stream = send(index);
        for (int i = 0; i < stream.length; i++) {
            byte[] changed = stream.clone();
            changed[i] ^= 1;
            var _ = rejection(changed, "app:1", index);
        }
    }

    @Test
    void everyEarlyEndIsNoticed() throws Exception {
        byte[] stream = send(index);
        for (int length = 0; length < stream.length; length++) {
            var _ = rejection(Arrays.copyOf(stream, length), "app:1", index);
        }
    }

    @Test
    void anotherImageIsRejected() throws Exception {
        String other = manifest(entry(add("another layer"), LAYER), "");

        assertEquals("the content does not match " + index, rejection(send(other), "app:1", index));
    }

    @Test
    void manifestIsRebuiltWhenOnlyTheConfigurationIsKnown() throws Exception {
        String padded = manifest(entry(layer, LAYER), ",`Config`:{`digest`:`smuggled`}");

        assertEquals(
                List.of("docker.io/library/app:1"), receive(send(index(padded)), "app:1", config));

        assertEquals(1, entries().size());
        assertFalse(archive.toString(ISO_8859_1).contains("smuggled"));
        String root = entries().path(0).path("digest").stringValue();
        JsonNode rebuilt = Manifests.parse(file("blobs/" + root.replace(':', '/')));
        assertEquals(List.of(config, layer, layer), rebuilt.findValuesAsString("digest"));
    }

    @Test
    void manifestDoesNotPassAsTheConfigurationOfAnEmptyImage() throws Exception {
        for (String digest : List.of(manifest, config)) {
            String empty = add("{`config`:{%s},`layers`:[]}".formatted(entry(digest, "config")));

            assertEquals(
                    "the content does not match " + digest,
                    rejection(send(empty), "app:1", digest));
        }
    }

    @Test
    void configurationDoesNotSatisfyADigestInTheName() throws Exception {
        assertEquals(
                "the content does not match " + config,
                rejection(send(manifest), "app@" + config, config));
    }

    @Test
    void unverifiedManifestHasOnlyLayersOfBoundedSize() throws Exception {
        String huge = entry(layer, LAYER).replace("`size`:9", "`size`:" + Long.MAX_VALUE);

        assertEquals(
                "blob " + layer + " is not a layer",
                rejection(send(manifest(entry(layer, "index"), "")), "app:1", config));
        assertEquals(
                "the image has more than 64 GiB",
                rejection(send(manifest(huge, "")), "app:1", config));
    }
}

package io.trireme.node.kubelet.image;

import io.trireme.api.text.Sha256;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The manifests and indexes of the OCI image specification, and their Docker forms. Pure. */
final class Manifests {
    static final String ARCHITECTURE = System.getProperty("os.arch").replace("aarch64", "arm64");

    /** containerd's limit. */
    static final int BYTES_MAX = 4 << 20;

    static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");

    private static final String INDEX = "application/vnd.oci.image.index.v1+json";
    private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";
    private static final String CONFIG = "application/vnd.oci.image.config.v1+json";
    private static final Pattern LAYER =
            Pattern.compile("application/vnd\\.(oci\\.image\\.layer|docker\\.image\\.rootfs)\\..*");
    private static final Set<String> BASE_VARIANTS = Set.of("", "v1", "v8");
    private static final int LAYERS_MAX = 1000;

    /** A reference to a blob. */
    record Descriptor(String mediaType, String digest, long size) {
        ObjectNode toJson() {
            return object().put("mediaType", mediaType).put("digest", digest).put("size", size);
        }
    }

    private Manifests() {}

    static JsonNode parse(byte[] document) throws IOException {
        try {
            return JsonMapper.shared().readTree(document);
        } catch (JacksonException e) {
            throw new IOException("a manifest is not JSON", e);
        }
    }

    static Descriptor describe(byte[] document) throws IOException {
        JsonNode json = parse(document);
        String type = text(json.path("mediaType"));
        return new Descriptor(
                type.isEmpty() ? (isIndex(json) ? INDEX : MANIFEST) : type,
                "sha256:" + Sha256.hex(document),
                document.length);
    }

    static boolean isIndex(JsonNode document) {
        return document.has("manifests");
    }

    /** The entry of an index for this machine. */
    static Descriptor select(JsonNode index) throws IOException {
        for (JsonNode entry : index.path("manifests")) {
            JsonNode platform = entry.path("platform");
            if (platform.isMissingNode()
                    || (text(platform.path("os")).equals("linux")
                            && text(platform.path("architecture")).equals(ARCHITECTURE)
                            && BASE_VARIANTS.contains(text(platform.path("variant"))))) {
                return descriptor(entry);
            }
        }
        throw new IOException("the image has no manifest for linux/" + ARCHITECTURE);
    }

    /** A manifest's configuration, followed by its layers. */
    static List<Descriptor> blobs(JsonNode manifest) throws IOException {
        if (manifest.path("layers").size() > LAYERS_MAX) {
            throw new IOException("the image has more than " + LAYERS_MAX + " layers");
        }
        var blobs = new ArrayList<>(List.of(descriptor(manifest.path("config"))));
        for (JsonNode layer : manifest.path("layers")) {
            blobs.add(descriptor(layer));
        }
        return blobs;
    }

    /** A manifest that has nothing but these {@link #blobs}. */
    static byte[] manifestOf(List<Descriptor> blobs) throws IOException {
        var manifest = object().put("schemaVersion", 2).put("mediaType", MANIFEST);
        manifest.set("config", blobs.getFirst().toJson().put("mediaType", CONFIG));
        var layers = manifest.putArray("layers");
        for (Descriptor layer : blobs.subList(1, blobs.size())) {
            if (!LAYER.matcher(layer.mediaType()).matches()) {
                throw new IOException("blob " + layer.digest() + " is not a layer");
            }
            layers.add(layer.toJson());
        }
        return JsonMapper.shared().writeValueAsBytes(manifest);
    }

    /** The {@code index.json} of an archive with one image. */
    static byte[] indexOf(Descriptor root, String name) {
        ObjectNode entry = root.toJson();
        entry.putObject("annotations").put("io.containerd.image.name", name);
        var index = object().put("schemaVersion", 2);
        index.putArray("manifests").add(entry);
        return JsonMapper.shared().writeValueAsBytes(index);
    }

    static String text(JsonNode value) {
        return value.stringValueOpt().orElse("");
    }

    private static Descriptor descriptor(JsonNode json) throws IOException {
        String digest = text(json.path("digest"));
        long size = json.path("size").longValueOpt().orElse(-1);
        if (!DIGEST.matcher(digest).matches() || size < 0) {
            throw new IOException("a manifest has an entry without a SHA-256 digest and a size");
        }
        return new Descriptor(text(json.path("mediaType")), digest, size);
    }

    private static ObjectNode object() {
        return JsonMapper.shared().createObjectNode();
    }
}

package io.trireme.deploy.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.names.Names;
import io.trireme.deploy.config.ConfigException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The manifests of one add-on.
 *
 * @param namespace for the objects that name none
 * @param alternative replaces the manifests while the cluster serves all of {@code alternativeIf}
 */
record Bundle(
        String namespace,
        List<Manifest> manifests,
        List<Manifest> alternative,
        List<GroupVersionKind> alternativeIf) {
    static final int TEXT_BYTES_MAX = 32 << 20;

    /** In Base64, this fits one request and one entry of the Raft log. */
    private static final int PACKED_BYTES_MAX = 2 << 20;

    /** The inventory of an old and a new version together fits one entry of the Raft log. */
    private static final int OBJECTS_MAX = 2_000;

    Bundle {
        if (!Names.dns1123Label(namespace).isEmpty()) {
            throw new ConfigException("\"" + namespace + "\" is not a valid name of a namespace");
        }
        if (Math.max(manifests.size(), alternative.size()) > OBJECTS_MAX) {
            throw new ConfigException(
                    "an add-on has at most " + OBJECTS_MAX + " objects; split it into several");
        }
        var first = new HashMap<ObjectRef, Manifest>();
        for (Manifest manifest : applied(manifests)) {
            Manifest other = first.putIfAbsent(manifest.ref(true, namespace), manifest);
            if (other != null) {
                throw new ConfigException(
                        "%s: %s is also defined at %s"
                                .formatted(manifest.place(), manifest.written(), other.place()));
            }
        }
        manifests = List.copyOf(manifests);
        alternative = List.copyOf(alternative);
        alternativeIf = List.copyOf(alternativeIf);
    }

    /** The manifests to apply. A bundle that 0.3.0 stored still has all its hooks. */
    List<Manifest> select(Predicate<GroupVersionKind> served) {
        return !alternative.isEmpty() && alternativeIf.stream().allMatch(served)
                ? alternative
                : applied(manifests);
    }

    Bundle withoutSkippedHooks() {
        return new Bundle(namespace, applied(manifests), alternative, alternativeIf);
    }

    private static List<Manifest> applied(List<Manifest> manifests) {
        return manifests.stream().filter(one -> one.findSkippedHook().isEmpty()).toList();
    }

    /** Compressed JSON in Base64, as it is sent and stored. */
    String pack() {
        byte[] json = JsonMapper.shared().writeValueAsBytes(this);
        var packed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (json.length > TEXT_BYTES_MAX || packed.size() > PACKED_BYTES_MAX) {
            throw tooLarge();
        }
        return Base64.getEncoder().encodeToString(packed.toByteArray());
    }

    static Bundle unpack(String packed) {
        try (var in =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(packed)))) {
            return JsonMapper.shared()
                    .readerFor(Bundle.class)
                    .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .readValue(in.readNBytes(TEXT_BYTES_MAX));
        } catch (IOException | JacksonException | IllegalArgumentException e) {
            throw new ConfigException("the manifests cannot be read; add them again", e);
        }
    }

    static ConfigException tooLarge() {
        return new ConfigException(
                "an add-on has at most %d MiB, and %d MiB when compressed; split it into several"
                        .formatted(TEXT_BYTES_MAX >> 20, PACKED_BYTES_MAX >> 20));
    }
}

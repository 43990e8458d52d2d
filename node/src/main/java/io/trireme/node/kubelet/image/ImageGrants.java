package io.trireme.node.kubelet.image;

import static java.util.Objects.requireNonNullElseGet;

import io.trireme.api.text.Sha256;
import io.trireme.node.cri.v1.Cri;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The pods that may use each image of the node without asking its registry (KEP-2535). A grant
 * names a pull Secret, a credential or a namespace. An image that no pull brought is preloaded, and
 * open to all. Pure, but mutable.
 *
 * @param images the grants by image ID, the oldest first
 * @param pulling the repositories whose new images are not preloaded
 */
record ImageGrants(SortedMap<String, List<String>> images, SortedSet<String> pulling) {
    static final List<String> ANYONE = List.of("*");

    /** For one image. A pod whose grant was dropped asks the registry again. */
    static final int GRANTS_MAX = 200;

    ImageGrants {
        images = requireNonNullElseGet(images, TreeMap::new);
        pulling = requireNonNullElseGet(pulling, TreeSet::new);
    }

    static ImageGrants empty() {
        return new ImageGrants(new TreeMap<>(), new TreeSet<>());
    }

    static String ofSecret(String uid) {
        return "secret:" + uid;
    }

    static String ofCredential(Cri.AuthConfig credential) {
        return "credential:" + Sha256.hex(credential.toByteArray());
    }

    static String ofNamespace(String name) {
        return "namespace:" + name;
    }

    static String repositoryOf(ImageReference image) {
        return ImageReference.parse(image.canonical()).orElse(image).name();
    }

    /** Whether the runtime knows the image by this ID, tag or digest. */
    static boolean isNamed(Cri.Image image, String name) {
        return image.getId().equals(name) || names(image).anyMatch(one -> one.equals(name));
    }

    boolean admits(Cri.Image image, List<String> grants) {
        List<String> given = images.get(image.getId());
        return given == null
                ? isPreloaded(image)
                : given.equals(ANYONE) || grants.stream().anyMatch(given::contains);
    }

    boolean hasAll(Cri.Image image, List<String> grants) {
        List<String> given = images.get(image.getId());
        return given != null && (given.equals(ANYONE) || given.containsAll(grants));
    }

    void add(String id, List<String> grants) {
        List<String> all =
                Stream.concat(images.getOrDefault(id, List.of()).stream(), grants.stream())
                        .distinct()
                        .toList();
        images.put(
                id,
                all.containsAll(ANYONE)
                        ? ANYONE
                        : all.stream().skip(Math.max(0, all.size() - GRANTS_MAX)).toList());
    }

    /**
     * Forgets the images that are gone and the pulls that have ended. First it records each new
     * image, so that neither a later pull nor the end of one changes who may use it.
     *
     * @param unfinished the repositories of the running pulls
     */
    void settle(List<Cri.Image> present, Collection<String> unfinished) {
        images.keySet().retainAll(new TreeSet<>(present.stream().map(Cri.Image::getId).toList()));
        for (Cri.Image image : present) {
            if (names(image).findAny().isPresent()) {
                images.computeIfAbsent(image.getId(), _ -> isPreloaded(image) ? ANYONE : List.of());
            }
        }
        pulling.retainAll(unfinished);
    }

    /** An image without a name may be one that another node is sending. */
    private boolean isPreloaded(Cri.Image image) {
        return names(image).findAny().isPresent()
                && names(image)
                        .flatMap(name -> ImageReference.parse(name).stream())
                        .noneMatch(name -> pulling.contains(repositoryOf(name)));
    }

    private static Stream<String> names(Cri.Image image) {
        return Stream.concat(image.getRepoTagsList().stream(), image.getRepoDigestsList().stream());
    }
}

package io.trireme.node.kubelet.image;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parts of an image name.
 *
 * @param registry host and optional port
 * @param version {@code @DIGEST} if the name has a digest, otherwise {@code :TAG}
 */
public record ImageReference(String registry, String repository, String version) {
    static final String DEFAULT_REGISTRY = "docker.io";

    private static final int LENGTH_MAX = 512;
    private static final Pattern NAME_AND_VERSION =
            Pattern.compile("(.+?)(:\\w[\\w.-]{0,127})?(@[a-z0-9+._-]+:[0-9a-f]{32,})?");
    private static final Pattern REGISTRY =
            Pattern.compile("([a-zA-Z0-9.-]+|\\[[0-9a-fA-F:]+])(:\\d+)?");
    private static final Pattern PATH_PART =
            Pattern.compile("[a-z0-9]++(?:(?:__|[._]|-++)[a-z0-9]++)*+");

    /** Empty if the text is no image name. */
    public static Optional<ImageReference> parse(String image) {
        Matcher matcher = NAME_AND_VERSION.matcher(image);
        if (image.length() > LENGTH_MAX || !matcher.matches()) {
            return Optional.empty();
        }
        String name = matcher.group(1);
        String first = name.substring(0, Math.max(0, name.indexOf('/')));
        boolean named = first.contains(".") || first.contains(":") || first.equals("localhost");
        String registry = named ? first : DEFAULT_REGISTRY;
        String repository = named ? name.substring(first.length() + 1) : name;
        if (!REGISTRY.matcher(registry).matches()
                || !Stream.of(repository.split("/", -1)).allMatch(PATH_PART.asMatchPredicate())) {
            return Optional.empty();
        }
        boolean official = registry.equals(DEFAULT_REGISTRY) && !repository.contains("/");
        String tag = Objects.requireNonNullElse(matcher.group(2), ":latest");
        return Optional.of(
                new ImageReference(
                        registry,
                        official ? "library/" + repository : repository,
                        Objects.requireNonNullElse(matcher.group(3), tag)));
    }

    /** The full name without a tag or digest. */
    String name() {
        return registry + "/" + repository;
    }

    public Optional<String> findDigest() {
        return version.startsWith("@") ? Optional.of(version.substring(1)) : Optional.empty();
    }

    /** The name under which containerd keeps the image. */
    public String canonical() {
        return registry.equals("index." + DEFAULT_REGISTRY)
                ? DEFAULT_REGISTRY
                        + (repository.contains("/") ? "/" : "/library/")
                        + repository
                        + version
                : name() + version;
    }

    public ImageReference withDigest(String digest) {
        return new ImageReference(registry, repository, "@" + digest);
    }

    static boolean isRegistry(String text) {
        return REGISTRY.matcher(text).matches()
                && !text.startsWith(".")
                && parse(text + "/a").filter(image -> image.registry.equals(text)).isPresent();
    }
}

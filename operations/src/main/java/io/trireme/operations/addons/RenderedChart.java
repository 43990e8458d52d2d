package io.trireme.operations.addons;

import io.trireme.api.GroupVersion;
import io.trireme.config.ConfigException;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The objects in a release, or in the output of {@code helm template} or {@code show crds}. */
public final class RenderedChart {
    private static final Pattern SEPARATOR = Pattern.compile("(?m)^---(?=\\s|$)");
    private static final Pattern SOURCE = Pattern.compile("\\A\\s*# Source: (.+)");

    /** More than the API server accepts. The servers parse what a namespace's users can write. */
    private static final int DOCUMENT_LENGTH_MAX = 4 << 20;

    private final String text;
    private final List<Manifest> manifests = new ArrayList<>();

    /** A kind in one version that a CRD serves. */
    public record Kind(GroupVersion version, String name, String plural, boolean namespaced) {
        static Stream<Kind> of(Manifest definition) {
            JsonNode spec = definition.tree().path("spec");
            String group = spec.path("group").asString("");
            String name = spec.at("/names/kind").asString("");
            String plural = spec.at("/names/plural").asString("");
            boolean namespaced = spec.path("scope").asString("").equals("Namespaced");
            return spec.path("versions")
                    .valueStream()
                    .filter(one -> one.path("served").asBoolean(false))
                    .map(one -> new GroupVersion(group, one.path("name").asString("")))
                    .map(version -> new Kind(version, name, plural, namespaced));
        }
    }

    /**
     * @throws ConfigException with the name of the template that is wrong
     */
    public RenderedChart(String text) {
        this.text = text;
        String file = "crds";
        var definitions = new HashSet<ObjectRef>();
        for (String document : SEPARATOR.split(text, -1)) {
            var source = SOURCE.matcher(document);
            file = source.find() ? source.group(1) : file;
            if (document.length() > DOCUMENT_LENGTH_MAX) {
                throw new ConfigException(file + ": an object is larger than 4 MiB");
            }
            for (Manifest manifest : ManifestText.parseRendered(file, document)) {
                // Subcharts may bring the same CRD, of which Helm takes the first.
                if (!isInCrds(manifest) || definitions.add(manifest.written())) {
                    manifests.add(manifest);
                }
            }
            if (manifests.size() > Bundle.OBJECTS_MAX) {
                throw new ConfigException("a chart has at most " + Bundle.OBJECTS_MAX + " objects");
            }
        }
    }

    String text() {
        return text;
    }

    List<Manifest> manifests() {
        return manifests;
    }

    /** Whether a chart's object is from a directory {@code crds}, which Helm installs first. */
    static boolean isInCrds(Manifest manifest) {
        return !manifest.file().contains("/templates/");
    }

    /**
     * Whether an object of a release's directory {@code crds} exists, and is not the add-on's.
     * Charts often bring copies of shared CRDs, which may be older than the cluster's.
     */
    static boolean isForeign(Manifest manifest, Ownership release, DynamicClient client)
            throws InterruptedException {
        String namespace = release.releaseNamespace();
        return !namespace.isEmpty()
                && isInCrds(manifest)
                && client.find(manifest, namespace).filter(live -> !release.owns(live)).isPresent();
    }

    /** The chart's own kinds that would exist when {@code helm install} renders the templates. */
    public Set<Kind> kinds() {
        return manifests.stream()
                .filter(one -> isInCrds(one) && Stage.of(one.written()) == Stage.DEFINITIONS)
                .flatMap(Kind::of)
                .collect(Collectors.toSet());
    }
}

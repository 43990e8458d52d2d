package io.trireme.deploy.addons;

import io.trireme.deploy.config.ConfigException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The objects in a release, or in the output of {@code helm template} or {@code show crds}. */
public final class RenderedChart {
    private static final Pattern SEPARATOR = Pattern.compile("(?m)^---(?=\\s|$)");
    private static final Pattern SOURCE = Pattern.compile("\\A\\s*# Source: (.+)");

    /** More than the API server accepts. The servers parse what a namespace's users can write. */
    private static final int DOCUMENT_LENGTH_MAX = 4 << 20;

    private final List<Manifest> manifests = new ArrayList<>();

    /**
     * @throws ConfigException with the name of the template that is wrong
     */
    public RenderedChart(String output) {
        String file = "crds";
        var definitions = new HashSet<ObjectRef>();
        for (String document : SEPARATOR.split(output, -1)) {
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

    List<Manifest> manifests() {
        return manifests;
    }

    /** Whether a chart's object is from a directory {@code crds}, which Helm installs first. */
    static boolean isInCrds(Manifest manifest) {
        return !manifest.file().contains("/templates/");
    }

    /**
     * The CRDs that would exist when {@code helm install} renders the templates, without their
     * large schemas.
     */
    public Set<JsonNode> definitions() {
        return manifests.stream()
                .filter(one -> isInCrds(one) && Stage.of(one.written()) == Stage.DEFINITIONS)
                .map(RenderedChart::withoutSchemas)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static JsonNode withoutSchemas(Manifest definition) {
        ObjectNode tree = definition.tree();
        for (JsonNode version : tree.at("/spec/versions")) {
            if (version instanceof ObjectNode object) {
                object.remove("schema");
            }
        }
        return tree;
    }
}

package io.trireme.deploy.addons;

import io.trireme.api.text.Sha256;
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

/** The objects in the output of {@code helm template} or {@code helm show crds}. */
public final class RenderedChart {
    private static final Pattern SEPARATOR = Pattern.compile("(?m)^---(?=\\s|$)");
    private static final Pattern SOURCE = Pattern.compile("\\A\\s*# Source: (.+)");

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
            for (Manifest manifest : ManifestText.parseRendered(file, document)) {
                // Subcharts may bring the same CRD, of which Helm takes the first.
                if (!isInCrds(manifest) || definitions.add(manifest.written())) {
                    manifests.add(manifest);
                }
            }
        }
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

    /**
     * Returns the manifests for a {@link Change}.
     *
     * @param again a second rendering, whose differences show what the chart generates
     * @param values all that the user gave, of which only a digest is sent
     */
    public String pack(RenderedChart again, String release, String namespace, List<String> values) {
        var objects = new ArrayList<Manifest>();
        var hooks = new ArrayList<Manifest>();
        for (Manifest manifest : manifests) {
            if (isInCrds(manifest)) {
                objects.add(manifest);
            } else if (Hook.find(manifest).isPresent()) {
                hooks.add(manifest);
            } else {
                objects.add(markAsHelmDoes(manifest, release, namespace));
            }
        }
        // Without this check, a wrong value could prune everything.
        if (manifests.isEmpty()) {
            throw new ConfigException("the chart yields no objects with these values");
        }
        var differing = new ArrayList<>(again.manifests);
        differing.removeAll(Set.copyOf(manifests));
        String digest = values.isEmpty() ? "" : Sha256.hex(values.toString());
        return new Bundle(namespace, objects, new Bundle.Chart(hooks, differing, digest)).pack();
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

    private static Manifest markAsHelmDoes(Manifest manifest, String release, String namespace) {
        ObjectNode object = manifest.tree();
        object.withObject("/metadata/labels").put("app.kubernetes.io/managed-by", "Helm");
        object.withObject("/metadata/annotations")
                .put("meta.helm.sh/release-name", release)
                .put("meta.helm.sh/release-namespace", namespace);
        return manifest.with(object);
    }
}

package io.trireme.protection.importing;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.registry.admission.AdmissionConfigFile;
import io.trireme.config.AdmissionSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.ImportedPki;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The old AdmissionConfiguration, of which only PodSecurity's entry comes along. */
final class AdmissionFile {

    private AdmissionFile() {}

    /**
     * Writes a copy that needs no other file, and reports the entries that it lacks.
     *
     * @throws ConfigException if the file cannot be read, or a server would reject the copy
     */
    static Path copy(Path file, ImportedPki pki, Path directory, Omissions lost)
            throws IOException {
        JsonNode root = ClusterFacts.readYaml(file);
        if (root.path("plugins") instanceof ArrayNode plugins) {
            for (ObjectNode plugin : Fields.objects(root, "plugins")) {
                String name = Fields.text(plugin, "name");
                String path = Fields.text(plugin, "path");
                if (!name.equals("PodSecurity")) {
                    lost.add("the configuration of admission plugins other than PodSecurity", name);
                    plugins.removeIf(plugin::equals);
                } else if (!path.isEmpty() && !plugin.hasNonNull("configuration")) {
                    plugin.remove("path");
                    plugin.set(
                            "configuration",
                            ClusterFacts.readYaml(file.resolveSibling(pki.locate(path))));
                }
            }
        }
        Path copy =
                Files.writeString(directory.resolve(AdmissionSettings.FILE), root.toPrettyString());
        try {
            var _ = AdmissionConfigFile.read(copy);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(file + ": " + e.getMessage(), e);
        }
        return copy;
    }
}

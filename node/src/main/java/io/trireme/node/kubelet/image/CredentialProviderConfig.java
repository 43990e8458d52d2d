package io.trireme.node.kubelet.image;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.Durations;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One provider of a Kubernetes CredentialProviderConfig (KEP-2133).
 *
 * @param command the program's path and its arguments
 * @param apiVersion of the program's request and response
 */
public record CredentialProviderConfig(
        String name,
        List<String> matchImages,
        Duration defaultCacheDuration,
        String apiVersion,
        List<String> command,
        Map<String, String> environment) {
    private static final String VERSIONS = "/v1(alpha1|beta1)?";
    private static final Set<String> FIELDS =
            Set.of("name", "matchImages", "defaultCacheDuration", "apiVersion", "args", "env");

    /**
     * Reads a file, or a directory's JSON and YAML files in name order.
     *
     * @throws IllegalArgumentException naming the file and its fault
     */
    public static List<CredentialProviderConfig> read(Path path, Path binDirectory)
            throws IOException {
        var providers = new LinkedHashMap<String, CredentialProviderConfig>();
        for (Path file : files(path)) {
            try {
                for (JsonNode entry : entries(file)) {
                    var provider = parse(entry, binDirectory);
                    require(
                            providers.put(provider.name(), provider) == null,
                            "two providers are named " + provider.name());
                }
            } catch (IllegalArgumentException | ApiStatusException e) {
                throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
            }
        }
        require(!providers.isEmpty(), path + " has no providers");
        return List.copyOf(providers.values());
    }

    private static List<Path> files(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        try (var entries = Files.list(path)) {
            return entries.filter(file -> file.toString().matches(".*\\.(json|ya?ml)"))
                    .sorted()
                    .toList();
        }
    }

    private static JsonNode entries(Path file) throws IOException {
        JsonNode document = YamlTrees.parseFile(Files.readAllBytes(file)).value();
        require(
                document.path("kind").asString("").equals("CredentialProviderConfig")
                        && document.path("apiVersion")
                                .asString("")
                                .matches("kubelet\\.config\\.k8s\\.io" + VERSIONS),
                "it is not a CredentialProviderConfig of kubelet.config.k8s.io/v1");
        return list(document, "providers");
    }

    private static CredentialProviderConfig parse(JsonNode entry, Path binDirectory) {
        entry.propertyNames()
                .forEach(field ->
                        require(
                                FIELDS.contains(field),
                                "the field " + field + " is not supported"));
        String name = entry.path("name").asString("");
        require(name.matches("[^/ ]+"), "a provider's name must be a file name");
        Path program = binDirectory.toAbsolutePath().resolve(name);
        require(
                Files.isRegularFile(program) && Files.isExecutable(program),
                program + " is not an executable file");
        List<String> images = texts(entry, "matchImages");
        require(!images.isEmpty(), name + " needs matchImages");
        String apiVersion = entry.path("apiVersion").asString("");
        require(
                apiVersion.matches("credentialprovider\\.kubelet\\.k8s\\.io" + VERSIONS),
                name + " needs the apiVersion credentialprovider.kubelet.k8s.io/v1");
        var environment = new TreeMap<String, String>();
        for (JsonNode variable : list(entry, "env")) {
            String key = variable.path("name").asString("");
            require(key.matches("[^=]+"), name + " has an env entry without a valid name");
            environment.put(key, variable.path("value").asString(""));
        }
        return new CredentialProviderConfig(
                name,
                images,
                duration(entry, "defaultCacheDuration"),
                apiVersion,
                Stream.concat(Stream.of(program.toString()), texts(entry, "args").stream())
                        .toList(),
                environment);
    }

    static Duration duration(JsonNode parent, String field) {
        Optional<Duration> duration = Durations.parse(parent.path(field).asString(""));
        require(duration.isPresent(), field + " must be a duration such as 10m");
        return duration.orElseThrow();
    }

    private static List<String> texts(JsonNode parent, String field) {
        JsonNode items = list(parent, field);
        require(items.valueStream().allMatch(JsonNode::isString), field + " must hold strings");
        return items.valueStream().map(JsonNode::asString).toList();
    }

    private static JsonNode list(JsonNode parent, String field) {
        require(
                !parent.hasNonNull(field) || parent.path(field).isArray(),
                field + " must be a list");
        return parent.path(field);
    }

    private static void require(boolean condition, String fault) {
        if (!condition) {
            throw new IllegalArgumentException(fault);
        }
    }
}

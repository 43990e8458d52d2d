package io.trireme.deploy.encryption;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.EncryptionSettings;
import io.trireme.deploy.encryption.Provider.Algorithm;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A Kubernetes EncryptionConfiguration. No error message quotes a key.
 *
 * @param rules in the file's order; the first that covers a resource applies
 * @param providers all keys of the file, each of which may decrypt any resource
 */
record ProviderConfig(List<Rule> rules, List<Provider> providers) {
    static final ProviderConfig NONE = new ProviderConfig(List.of(), List.of());

    private static final String RESOURCE =
            "\\*\\.\\*|\\*\\.[a-z0-9.-]*|[a-z0-9-]+(\\.[a-z0-9.-]*)?";

    /**
     * @throws ConfigException naming the field that is wrong
     */
    static ProviderConfig read(Optional<Path> file) throws IOException {
        if (file.isEmpty()) {
            return NONE;
        }
        String source = EncryptionSettings.PROVIDER_CONFIG + " " + file.get();
        if (!Files.isRegularFile(file.get()) || !Files.isReadable(file.get())) {
            throw new ConfigException(source + " is missing or cannot be read");
        }
        try {
            var parsed = YamlTrees.parseFile(Files.readAllBytes(file.get()));
            require(parsed.duplicateFields().isEmpty(), "a field is given twice");
            return parse(parsed.value());
        } catch (ApiStatusException e) {
            // The parser's other messages may quote a line with a key.
            throw new ConfigException(
                    e.status().message().endsWith(YamlTrees.SECOND_DOCUMENT)
                            ? source + ": " + YamlTrees.SECOND_DOCUMENT
                            : source + " is not valid YAML");
        } catch (ConfigException e) {
            throw new ConfigException(source + ": " + e.getMessage());
        }
    }

    private static ProviderConfig parse(JsonNode root) {
        requireFields(root, "the file", "apiVersion", "kind", "resources");
        require(
                root.path("apiVersion").asString("").equals("apiserver.config.k8s.io/v1")
                        && root.path("kind").asString("").equals("EncryptionConfiguration"),
                "expected apiVersion apiserver.config.k8s.io/v1 and kind EncryptionConfiguration");
        var rules = new ArrayList<Rule>();
        var providers = new ArrayList<Provider>();
        List<JsonNode> groups = list(root.path("resources"), "resources");
        for (int i = 0; i < groups.size(); i++) {
            String path = "resources[" + i + "]";
            requireFields(groups.get(i), path, "resources", "providers");
            var own = new ArrayList<List<Provider>>();
            for (JsonNode node : list(groups.get(i).path("providers"), path + ".providers")) {
                own.add(keys(node, path + ".providers[" + own.size() + "]"));
            }
            own.forEach(providers::addAll);
            String writer =
                    own.getFirst().stream().map(Provider::id).findFirst().orElse(Rule.IDENTITY);
            for (JsonNode name : list(groups.get(i).path("resources"), path + ".resources")) {
                rules.add(rule(name.asString(""), writer, rules, path + ".resources"));
            }
        }
        return new ProviderConfig(List.copyOf(rules), List.copyOf(providers));
    }

    private static Rule rule(String resource, String writer, List<Rule> earlier, String path) {
        require(
                resource.matches(RESOURCE),
                "%s: \"%s\" is not a lower-case resource such as secrets, deployments.apps, *.apps, *. or *.*"
                        .formatted(path, resource));
        require(
                !resource.endsWith(".events.k8s.io"),
                path + ": Events are stored in the core group; name them events");
        var rule = new Rule(resource, writer);
        for (Rule other : earlier) {
            require(
                    other.resource().equals(resource) || !rule.prefix().startsWith(other.prefix()),
                    "%s: %s is masked by the earlier %s"
                            .formatted(path, resource, other.resource()));
        }
        return rule;
    }

    /** The keys of one provider; none for identity. */
    private static List<Provider> keys(JsonNode provider, String path) {
        requireFields(provider, path, "aesgcm", "aescbc", "secretbox", "identity", "kms");
        require(provider.size() == 1, path + " must name exactly one provider");
        require(
                !provider.has("kms"),
                path + ": KMS is not supported; use aesgcm, aescbc, secretbox or identity");
        if (provider.has(Rule.IDENTITY)) {
            return List.of();
        }
        var algorithm = Algorithm.valueOf(provider.propertyNames().iterator().next());
        JsonNode body = provider.get(algorithm.name());
        String at = path + "." + algorithm;
        requireFields(body, at, "keys");
        var keys = new ArrayList<Provider>();
        var names = new TreeSet<String>();
        for (JsonNode key : list(body.path("keys"), at + ".keys")) {
            String keyPath = at + ".keys[" + keys.size() + "]";
            requireFields(key, keyPath, "name", "secret");
            String name = key.path("name").asString("");
            require(!name.isEmpty() && names.add(name), keyPath + " needs a name of its own");
            keys.add(new Provider(algorithm, name, secret(key, algorithm, keyPath + ".secret")));
        }
        return keys;
    }

    private static byte[] secret(JsonNode key, Algorithm algorithm, String path) {
        byte[] secret;
        try {
            secret = Base64.getDecoder().decode(key.path("secret").asString("").strip());
        } catch (IllegalArgumentException _) {
            throw new ConfigException(path + " is not base64");
        }
        var sizes = algorithm == Algorithm.secretbox ? List.of(32) : List.of(16, 24, 32);
        require(
                sizes.contains(secret.length),
                "%s has %d bytes; expected one of %s".formatted(path, secret.length, sizes));
        return secret;
    }

    private static List<JsonNode> list(JsonNode node, String path) {
        require(node.isArray() && !node.isEmpty(), path + " must be a list that is not empty");
        return node.valueStream().toList();
    }

    private static void requireFields(JsonNode node, String path, String... known) {
        require(
                node.isObject() && Set.of(known).containsAll(node.propertyNames()),
                path + " must be a mapping with no other fields than " + String.join(", ", known));
    }

    private static void require(boolean valid, String message) {
        if (!valid) {
            throw new ConfigException(message);
        }
    }
}

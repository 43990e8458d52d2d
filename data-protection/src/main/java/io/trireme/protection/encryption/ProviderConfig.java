package io.trireme.protection.encryption;

import io.trireme.api.codec.ConfigNode;
import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.config.ConfigException;
import io.trireme.config.EncryptionSettings;
import io.trireme.protection.encryption.Provider.Algorithm;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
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
        return parse(Files.readAllBytes(file.get()), source);
    }

    static ProviderConfig parse(byte[] content, String source) {
        try {
            var parsed = YamlTrees.parseFile(content);
            require(parsed.duplicateFields().isEmpty(), "a field is given twice");
            return parse(new ConfigNode(parsed.value(), "", true));
        } catch (ApiStatusException e) {
            throw new ConfigException(source + ": " + e.status().message());
        } catch (ConfigException | IllegalArgumentException e) {
            throw new ConfigException(source + ": " + e.getMessage());
        }
    }

    private static ProviderConfig parse(ConfigNode root) {
        root.allowOnly("apiVersion", "kind", "resources");
        require(
                root.field("apiVersion").text().equals("apiserver.config.k8s.io/v1")
                        && root.field("kind").text().equals("EncryptionConfiguration"),
                "expected apiVersion apiserver.config.k8s.io/v1 and kind EncryptionConfiguration");
        var rules = new ArrayList<Rule>();
        var providers = new ArrayList<Provider>();
        for (ConfigNode group : root.field("resources").requireItems()) {
            group.allowOnly("resources", "providers");
            var own =
                    group.field("providers").requireItems().stream()
                            .map(ProviderConfig::keys)
                            .toList();
            own.forEach(providers::addAll);
            String writer =
                    own.getFirst().stream().map(Provider::id).findFirst().orElse(Rule.IDENTITY);
            for (ConfigNode name : group.field("resources").requireItems()) {
                rules.add(rule(name.text(), writer, rules, name.path()));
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
    private static List<Provider> keys(ConfigNode node) {
        node.allowOnly("aesgcm", "aescbc", "secretbox", "identity", "kms");
        JsonNode provider = node.value();
        String path = node.path();
        require(provider.size() == 1, path + " must name exactly one provider");
        require(
                !provider.has("kms"),
                path + ": KMS is not supported; use aesgcm, aescbc, secretbox or identity");
        if (provider.has(Rule.IDENTITY)) {
            return List.of();
        }
        var algorithm = Algorithm.valueOf(provider.propertyNames().iterator().next());
        ConfigNode body = node.field(algorithm.name());
        body.allowOnly("keys");
        var keys = new ArrayList<Provider>();
        var names = new TreeSet<String>();
        for (ConfigNode key : body.field("keys").requireItems()) {
            key.allowOnly("name", "secret");
            String name = key.field("name").value().asString("");
            require(!name.isEmpty() && names.add(name), key.path() + " needs a name of its own");
            keys.add(new Provider(algorithm, name, secret(key.field("secret"), algorithm)));
        }
        return keys;
    }

    private static byte[] secret(ConfigNode node, Algorithm algorithm) {
        String path = node.path();
        byte[] secret;
        try {
            secret = Base64.getDecoder().decode(node.value().asString("").strip());
        } catch (IllegalArgumentException _) {
            throw new ConfigException(path + " is not base64");
        }
        var sizes = algorithm == Algorithm.secretbox ? List.of(32) : List.of(16, 24, 32);
        require(
                sizes.contains(secret.length),
                "%s has %d bytes; expected one of %s".formatted(path, secret.length, sizes));
        return secret;
    }

    private static void require(boolean valid, String message) {
        if (!valid) {
            throw new ConfigException(message);
        }
    }
}

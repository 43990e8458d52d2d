package io.trireme.node.kubelet.image;

import io.trireme.api.codec.ConfigNode;

import tools.jackson.databind.node.StringNode;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of the file of registries, and containerd's {@code hosts.toml} files for it. Pure.
 */
record RegistryConfig(SortedMap<String, Registry> byHost) {
    static final RegistryConfig EMPTY = new RegistryConfig(Collections.emptySortedMap());

    /** The first line of the files that the agent may replace and remove. */
    static final String MARKER = "# Written by the Trireme agent; changes are overwritten.\n";

    record Registry(List<URI> mirrors, Optional<Path> ca, boolean plainHttp) {}

    /**
     * @param directory the base of relative paths
     * @throws IllegalArgumentException naming the field and its fault
     */
    static RegistryConfig parse(byte[] file, Path directory) {
        var root = new ConfigNode(ConfigNode.tree(file), "", true);
        root.allowOnly("registries");
        ConfigNode registries = root.field("registries");
        registries.allowOnly(registries.value().propertyNames().toArray(String[]::new));
        var byHost = new TreeMap<String, Registry>();
        for (String host : registries.value().propertyNames()) {
            ConfigNode entry = registries.field(host);
            if (!ImageReference.isRegistry(host)) {
                throw entry.error(
                        "must be a registry as image names have it, such as docker.io or example.com:5000");
            }
            entry.allowOnly("mirrors", "ca", "plain-http");
            byHost.put(
                    host,
                    new Registry(
                            entry.field("mirrors").items().stream()
                                    .map(RegistryConfig::mirror)
                                    .distinct()
                                    .toList(),
                            Optional.of(entry.field("ca").text())
                                    .filter(path -> !path.isEmpty())
                                    .map(directory::resolve),
                            entry.field("plain-http").flag(false)));
        }
        return new RegistryConfig(byHost);
    }

    private static URI mirror(ConfigNode node) {
        try {
            var url = new URI(node.requireText().strip().replaceFirst("/+$", ""));
            if (("https".equals(url.getScheme()) || "http".equals(url.getScheme()))
                    && url.getHost() != null
                    && url.getUserInfo() == null
                    && url.getQuery() == null
                    && url.getFragment() == null) {
                return url;
            }
        } catch (URISyntaxException _) {
            // The parser's message would quote a password in the URL.
        }
        throw node.error("must be a URL without a password, such as https://mirror.example.com");
    }

    String hostsToml(String host) {
        Registry registry = byHost.get(host);
        var toml = new StringBuilder(MARKER);
        if (registry.plainHttp()) {
            toml.append("server = ").append(quoted("http://" + host)).append('\n');
        }
        toml.append(caLine(host));
        if (registry.mirrors().isEmpty()) {
            // containerd 1.6 rejects a file without this table.
            toml.append("[host]\n");
        }
        for (URI mirror : registry.mirrors()) {
            toml.append("[host.").append(quoted(mirror.toString())).append("]\n");
            toml.append("capabilities = [\"pull\", \"resolve\"]\n");
            if (mirror.getPath().contains("/v2/")) {
                toml.append("override_path = true\n");
            }
            toml.append(caLine(mirror.getAuthority()));
        }
        return toml.toString();
    }

    private String caLine(String host) {
        return Optional.ofNullable(byHost.get(host))
                .flatMap(Registry::ca)
                .map(ca -> "ca = " + quoted(ca.toString()) + "\n")
                .orElse("");
    }

    /** A JSON string is a TOML string too. */
    private static String quoted(String text) {
        return StringNode.valueOf(text).toString();
    }
}

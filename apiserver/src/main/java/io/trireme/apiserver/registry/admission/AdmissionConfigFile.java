package io.trireme.apiserver.registry.admission;

import io.trireme.api.codec.ConfigNode;
import io.trireme.api.podsecurity.PodSecurityConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The reader of an AdmissionConfiguration. It rejects the entries of other plugins than
 * PodSecurity, because ignoring one would drop a protection unnoticed.
 */
public final class AdmissionConfigFile {
    private AdmissionConfigFile() {}

    /**
     * @throws IllegalArgumentException if a file cannot be read, or with the path of the field that
     *     is wrong
     */
    public static PodSecurityConfig read(Path file) {
        var root =
                ConfigNode.parse(
                        bytes(file),
                        "AdmissionConfiguration",
                        "apiserver.config.k8s.io/v1",
                        "apiserver.k8s.io/v1alpha1");
        root.allowOnly("apiVersion", "kind", "plugins");
        var plugins = root.field("plugins").items();
        for (var plugin : plugins) {
            plugin.allowOnly("name", "path", "configuration");
            var _ = plugin.field("name").oneOf(List.of("PodSecurity"));
        }
        if (plugins.size() > 1) {
            throw plugins.get(1).field("name").duplicate();
        }
        return plugins.isEmpty()
                ? PodSecurityConfig.DEFAULT
                : podSecurity(plugins.getFirst(), file);
    }

    private static PodSecurityConfig podSecurity(ConfigNode plugin, Path file) {
        if (plugin.field("configuration").isSet()) {
            return PodSecurityConfig.parse(plugin.field("configuration"));
        }
        var path = plugin.field("path");
        if (path.text().isEmpty()) {
            return PodSecurityConfig.DEFAULT;
        }
        try {
            return PodSecurityConfig.parse(
                    new ConfigNode(ConfigNode.tree(bytes(file.resolveSibling(path.text()))), ""));
        } catch (IllegalArgumentException e) {
            throw path.invalid(e.getMessage());
        }
    }

    private static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("the file does not exist", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("the file cannot be read: " + e, e);
        }
    }
}

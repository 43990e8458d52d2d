package io.trireme.protection.importing;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ConfigText;
import io.trireme.config.ServerConfig;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Reads settings as a server will, so that no restore fails on them.
 *
 * @param work the import's temporary directory
 */
record ServerKeys(Path work) {
    /**
     * @throws ConfigException naming the key that is wrong
     */
    ServerConfig load(Map<String, String> settings) throws IOException {
        var text =
                new ConfigText(
                        Path.of("the imported settings"),
                        """
                        name: import
                        cluster-id: import
                        data-dir: %s
                        pki-dir: %s
                        members: {import: "127.0.0.1:2380"}
                        api-bind: 127.0.0.1:6443
                        """
                                .formatted(
                                        ConfigText.scalar(work.resolve("store").toString()),
                                        ConfigText.scalar(work.resolve("pki").toString())));
        for (var setting : settings.entrySet()) {
            String key = setting.getKey();
            text = text.put(key, key + ": " + ConfigText.value(setting.getValue()));
        }
        ServerConfig config = text.load();
        for (String key : settings.keySet()) {
            if (!ConfigKeys.isClusterWide(key)) {
                throw new ConfigException(key + " belongs to one machine; set it in the restore");
            }
        }
        return config;
    }
}

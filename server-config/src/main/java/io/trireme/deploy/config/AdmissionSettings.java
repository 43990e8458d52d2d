package io.trireme.deploy.config;

import io.trireme.apiserver.registry.admission.AdmissionConfig;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The keys of the admission plugins.
 *
 * @param file an AdmissionConfiguration
 */
public record AdmissionSettings(Optional<Path> file, boolean alwaysPullImages) {
    public static final String FILE = "admission-control-config-file";
    public static final String PLUGINS = "enable-admission-plugins";
    static final AdmissionSettings DEFAULT = new AdmissionSettings(Optional.empty(), false);

    static AdmissionSettings load(Settings settings) {
        List<String> plugins = settings.texts(PLUGINS);
        for (String plugin : plugins) {
            if (!plugin.isEmpty() && !AdmissionConfig.supports(plugin)) {
                throw new ConfigException(
                        "%s: there is no plugin \"%s\"; AlwaysPullImages can be enabled, and NodeRestriction and Kubernetes' default plugins are always on"
                                .formatted(PLUGINS, plugin));
            }
        }
        return new AdmissionSettings(
                settings.findPath(FILE), plugins.contains(AdmissionConfig.ALWAYS_PULL_IMAGES));
    }
}

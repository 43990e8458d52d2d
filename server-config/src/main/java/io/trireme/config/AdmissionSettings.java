package io.trireme.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The keys of the admission plugins.
 *
 * @param file an AdmissionConfiguration
 */
public record AdmissionSettings(Optional<Path> file, boolean alwaysPullImages) {
    public static final String FILE = "admission-control-config-file";
    public static final String PLUGINS = "enable-admission-plugins";
    public static final String ALWAYS_PULL_IMAGES = "AlwaysPullImages";

    /**
     * Kubernetes' default plugins and NodeRestriction. Those of APIs that are not served have
     * nothing to do.
     */
    private static final Set<String> ALWAYS_ON =
            Set.of(
                    """
                    NamespaceLifecycle LimitRanger ServiceAccount NodeRestriction TaintNodesByCondition
                    PodSecurity Priority DefaultTolerationSeconds DefaultStorageClass
                    StorageObjectInUseProtection PodGroupProtection PersistentVolumeClaimResize RuntimeClass
                    CertificateApproval CertificateSigning ClusterTrustBundleAttest
                    CertificateSubjectRestriction DefaultIngressClass PodTopologyLabels
                    PodGroupWorkloadExists NodeDeclaredFeatureValidator JobValidation PodResizeValidator
                    MutatingAdmissionPolicy MutatingAdmissionWebhook ValidatingAdmissionPolicy
                    ValidatingAdmissionWebhook ResourceQuota
                    """
                            .strip()
                            .split("\\s+", -1));

    /** Whether kube-apiserver's plugin of this name is on, or can be switched on. */
    public static boolean supports(String plugin) {
        return plugin.equals(ALWAYS_PULL_IMAGES) || ALWAYS_ON.contains(plugin);
    }

    static AdmissionSettings load(Settings settings) {
        List<String> plugins = settings.texts(PLUGINS);
        for (String plugin : plugins) {
            if (!plugin.isEmpty() && !supports(plugin)) {
                throw new ConfigException(
                        "%s: there is no plugin \"%s\"; AlwaysPullImages can be enabled, and NodeRestriction and Kubernetes' default plugins are always on"
                                .formatted(PLUGINS, plugin));
            }
        }
        return new AdmissionSettings(settings.findPath(FILE), plugins.contains(ALWAYS_PULL_IMAGES));
    }
}

package io.trireme.apiserver.registry.admission;

import io.trireme.api.podsecurity.PodSecurityConfig;

import java.util.Set;

/** The settings of the built-in admission plugins. */
public record AdmissionConfig(
        DefaultTolerations tolerations, PodSecurityConfig podSecurity, boolean alwaysPullImages) {
    public static final AdmissionConfig DEFAULT =
            new AdmissionConfig(DefaultTolerations.STANDARD, PodSecurityConfig.DEFAULT, false);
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
}

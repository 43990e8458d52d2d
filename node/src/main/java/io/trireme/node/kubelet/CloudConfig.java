package io.trireme.node.kubelet;

import io.trireme.node.kubelet.image.CredentialProviderConfig;

import java.util.List;
import java.util.Optional;

/**
 * The settings that tie a node to a cloud.
 *
 * @param external whether a cloud controller manager initializes the Node and owns its addresses
 * @param providerId the machine's ID in the cloud
 */
public record CloudConfig(
        boolean external,
        Optional<String> providerId,
        List<CredentialProviderConfig> credentialProviders) {
    public static final CloudConfig NONE = new CloudConfig(false, Optional.empty(), List.of());

    public CloudConfig {
        credentialProviders = List.copyOf(credentialProviders);
    }
}

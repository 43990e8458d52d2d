package io.trireme.deploy.command;

import io.trireme.config.ConfigException;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.image.CredentialProviderConfig;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The options of {@code trireme agent} for a node in a cloud. */
final class CloudOptions {
    private static final String CONFIG = "--image-credential-provider-config";
    private static final String BIN_DIR = "--image-credential-provider-bin-dir";

    @Option(
            names = "--cloud-provider",
            paramLabel = "external",
            description = "a cloud controller manager initializes the Node and sets its addresses")
    private String provider = "";

    @Option(
            names = "--provider-id",
            paramLabel = "ID",
            description = "the machine's ID in its cloud, for a Node that has none")
    private String providerId = "";

    @Option(
            names = CONFIG,
            paramLabel = "PATH",
            description = "a CredentialProviderConfig file, or a directory of them")
    private Path credentialConfig;

    @Option(
            names = BIN_DIR,
            paramLabel = "DIR",
            description = "the programs of the credential providers")
    private Path credentialPrograms;

    /**
     * @throws ConfigException if a value is invalid
     */
    CloudConfig config() {
        if (!provider.isEmpty() && !provider.equals("external")) {
            throw AgentOptions.invalid("--cloud-provider", provider, "external");
        }
        return new CloudConfig(
                !provider.isEmpty(),
                Optional.of(providerId).filter(id -> !id.isEmpty()),
                credentialProviders());
    }

    private List<CredentialProviderConfig> credentialProviders() {
        if ((credentialConfig == null) != (credentialPrograms == null)) {
            throw new ConfigException("pass both " + CONFIG + " and " + BIN_DIR);
        }
        try {
            return credentialConfig == null
                    ? List.of()
                    : CredentialProviderConfig.read(credentialConfig, credentialPrograms);
        } catch (IOException e) {
            throw new ConfigException(CONFIG + ": cannot read " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(CONFIG + ": " + e.getMessage(), e);
        }
    }
}

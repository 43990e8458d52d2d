package io.trireme.node.kubelet.image;

import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.v1.Cri;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The pull credentials for all pods of the node: a Docker configuration file, and credential
 * providers.
 */
public final class NodeCredentials {
    private static final Duration PROVIDER_TIMEOUT = Duration.ofMinutes(1);

    private final Path file;
    private final List<CredentialProvider> providers;

    public NodeCredentials(Path kubeletDirectory, List<CredentialProviderConfig> providers) {
        this.file = kubeletDirectory.resolve("config.json");
        this.providers =
                providers.stream()
                        .map(config -> new CredentialProvider(config, PROVIDER_TIMEOUT))
                        .toList();
    }

    /**
     * @param failures receives the name and the fault of each source that fails; the others are
     *     still used
     */
    List<Cri.AuthConfig> credentials(ImageReference image, Consumer<String> failures)
            throws InterruptedException {
        var credentials = new ArrayList<Cri.AuthConfig>();
        try {
            credentials.addAll(readFile(image));
        } catch (IOException | IllegalArgumentException e) {
            failures.accept(file + ": " + e.getMessage());
        }
        for (var provider : providers) {
            try {
                credentials.addAll(provider.credentials(image));
            } catch (IOException | IllegalArgumentException e) {
                failures.accept("credential provider " + provider.name() + ": " + e.getMessage());
            }
        }
        return credentials;
    }

    private List<Cri.AuthConfig> readFile(ImageReference image) throws IOException {
        try {
            return PullSecrets.credentials(
                    ObjectCodec.read(Files.readAllBytes(file), JsonNode.class).path("auths"),
                    image);
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (MalformedObjectException _) {
            // The parser's message would quote the file.
            throw new IOException("it is not JSON");
        }
    }
}

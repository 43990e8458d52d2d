package io.trireme.deploy.cluster;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pem.Pem;
import io.trireme.client.ApiClient;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The two values with which an agent joins a cluster: a bootstrap token and the CA's hash. */
public final class JoinTokens {
    private JoinTokens() {}

    /**
     * Stores a new token that may join nodes, and nothing else.
     *
     * @param expiration empty for a token that never expires
     */
    public static BootstrapToken create(ApiClient admin, Optional<Instant> expiration)
            throws InterruptedException {
        var token = BootstrapToken.generate(new SecureRandom());
        var secret =
                new SecretBuilder()
                        .withNewMetadata()
                        .withNamespace("kube-system")
                        .withName("bootstrap-token-" + token.id())
                        .endMetadata()
                        .withType("bootstrap.kubernetes.io/token")
                        .addToStringData("description", "Joins Trireme agents.")
                        .addToStringData("token-id", token.id())
                        .addToStringData("token-secret", token.secret())
                        .addToStringData("usage-bootstrap-authentication", "true")
                        .addToStringData("auth-extra-groups", NodeAgentNames.BOOTSTRAP_GROUP);
        expiration.ifPresent(
                end ->
                        secret.addToStringData(
                                "expiration", end.truncatedTo(ChronoUnit.SECONDS).toString()));
        Secret _ = admin.resource(Secret.class).create(secret.build());
        return token;
    }

    /** The hash of the first certificate in a PEM file. */
    public static CaHash caHash(Path ca) throws IOException {
        return CaHash.of(Pem.certificates(Files.readAllBytes(ca)).getFirst());
    }
}

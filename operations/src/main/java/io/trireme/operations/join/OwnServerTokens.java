package io.trireme.operations.join;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.JoinConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The tokens of an agent on a server's machine. When its certificate is out of date, it creates one
 * with the server's administrator certificate. That token cannot take a name over, so the old key
 * must still prove the node's.
 *
 * @param given the source for all other cases
 */
public record OwnServerTokens(JoinConfig.TokenSource given, Path serverConfig, InstantSource clock)
        implements JoinConfig.TokenSource {
    private static final Duration LIFETIME = Duration.ofMinutes(20);

    @Override
    public Optional<BootstrapToken> find() throws IOException {
        return given.find();
    }

    @Override
    public Optional<BootstrapToken> findForRenewal() throws IOException, InterruptedException {
        if (Files.notExists(serverConfig)) {
            return find();
        }
        try {
            var server = ServerConfig.load(serverConfig, List.of());
            try (var admin =
                    JoinClient.asAdmin(
                            List.of(JoinClient.url(server.apiBind().reachedHere())),
                            server.pkiDir())) {
                return Optional.of(
                        new ClusterTokens(admin.api(), server.pkiDir())
                                .create(false, Optional.of(clock.instant().plus(LIFETIME)))
                                .bootstrap());
            }
        } catch (ApiClientException | ApiUnreachableException | ConfigException e) {
            throw new IOException(
                    "this machine's server has issued no token yet: " + e.getMessage(), e);
        }
    }
}

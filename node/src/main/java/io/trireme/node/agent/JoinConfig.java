package io.trireme.node.agent;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings for reaching and joining a cluster.
 *
 * @param servers API servers or load balancers, each {@code https://HOST:PORT}
 * @param caHash required until the data directory holds the CA
 * @param token read only when the node has no valid client certificate
 * @param timeout for the whole join
 */
public record JoinConfig(
        List<URI> servers, Optional<CaHash> caHash, TokenSource token, Duration timeout) {
    /** The source of the bootstrap token. A token file may change while the agent runs. */
    @FunctionalInterface
    public interface TokenSource {
        Optional<BootstrapToken> find() throws IOException;

        /**
         * A token to replace a certificate that has expired or is not valid yet, but is not
         * revoked.
         */
        default Optional<BootstrapToken> findForRenewal() throws IOException, InterruptedException {
            return find();
        }
    }

    /**
     * @throws AgentConfigException if a server or the timeout is invalid
     */
    public JoinConfig {
        servers = servers.stream().map(JoinConfig::serverUrl).distinct().toList();
        if (servers.isEmpty()) {
            throw new AgentConfigException("at least one server is required");
        }
        if (!timeout.isPositive()) {
            throw new AgentConfigException("the join timeout must be positive");
        }
    }

    /** Normalizes a URL, so that two spellings of one server are equal. */
    static URI serverUrl(URI url) {
        if (!"https".equals(url.getScheme())
                || url.getHost() == null
                || url.getPort() == 0
                || url.getPort() > 65535
                || url.getUserInfo() != null
                || url.getQuery() != null
                || url.getPath().length() > 1) {
            throw new AgentConfigException("server \"" + url + "\" is not https://HOST:PORT");
        }
        return URI.create(
                "https://" + url.getHost() + ":" + (url.getPort() < 0 ? 443 : url.getPort()));
    }
}

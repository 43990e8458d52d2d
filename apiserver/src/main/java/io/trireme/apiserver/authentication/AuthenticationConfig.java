package io.trireme.apiserver.authentication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The sources of tokens beside the cluster's own.
 *
 * @param file an AuthenticationConfiguration, which is reloaded when it changes
 */
public record AuthenticationConfig(Optional<Path> file, Optional<Webhook> webhook) {
    public static final AuthenticationConfig NONE =
            new AuthenticationConfig(Optional.empty(), Optional.empty());

    /**
     * A webhook that answers TokenReviews.
     *
     * @param version of the API group authentication.k8s.io in which it is asked
     * @param cacheTtl how long its responses are reused; zero for not at all
     */
    public record Webhook(Path kubeconfig, String version, Duration cacheTtl) {}
}

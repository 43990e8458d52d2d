package io.trireme.deploy.command.access;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.common.pem.Pem;
import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.operations.rotation.CredentialRoute;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The check that a CA rotation does not lock out a user who has only a kubeconfig. */
final class RotationLockout {
    static final String OLD_TOKEN =
            "the finish revokes your service account token; put a new one from `kubectl create token` into your kubeconfig";

    private RotationLockout() {}

    /** Returns the reason why the kubeconfig would stop working, with the remedy. */
    static Optional<String> find(ClusterTarget cluster, boolean finish)
            throws IOException, InterruptedException {
        if (!cluster.isRemote()) {
            return Optional.empty();
        }
        try (var client = cluster.client()) {
            return finish ? findOldCredential(cluster, client) : findOldCa(cluster, client);
        }
    }

    static String remedy(ClusterTarget cluster) {
        return "run `%s`, and use that file from then on"
                .formatted(cluster.hint("certificates renew-kubeconfig NEW_FILE"));
    }

    private static Optional<String> findOldCredential(ClusterTarget cluster, AdminClient client)
            throws IOException, InterruptedException {
        var found = client.get(CredentialRoute.PATH, CredentialRoute.Finding.class);
        if (found.oldCertificate()) {
            return Optional.of(
                    "the finish revokes your kubeconfig's certificate; " + remedy(cluster));
        }
        return found.oldToken() ? Optional.of(OLD_TOKEN) : Optional.empty();
    }

    /**
     * A CA vouches only for its direct successor, so a kubeconfig survives one rotation and not
     * two.
     */
    private static Optional<String> findOldCa(ClusterTarget cluster, AdminClient client)
            throws IOException, InterruptedException {
        var trust = client.get(ClusterTrust.PATH, ClusterTrust.class);
        List<X509Certificate> known = cluster.findKubeconfig().orElseThrow().cas();
        boolean outdated =
                trust.rotated()
                        && !known.isEmpty()
                        && !trust.signer().isEmpty()
                        && Collections.disjoint(
                                known,
                                Pem.certificates(trust.signer().getBytes(StandardCharsets.UTF_8)));
        return outdated
                ? Optional.of(
                        "your kubeconfig lacks the current CA, and could not verify the servers after another rotation; "
                                + remedy(cluster))
                : Optional.empty();
    }
}

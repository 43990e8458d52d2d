package io.trireme.apiserver.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.api.kinds.Fields;
import io.trireme.api.pem.PeerCertificates;
import io.trireme.api.status.ApiStatusException;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The server and credentials of a kubeconfig file's current context. */
final class WebhookKubeconfig {
    private final KubeconfigContext context;
    private final JsonNode user;
    private final URI url;
    private final UpstreamTls tls;

    private WebhookKubeconfig(KubeconfigContext context) throws IOException {
        this.context = context;
        this.user = context.user();
        var cluster = context.cluster();
        rejectUnsupported(cluster, List.of("proxy-url"));
        rejectUnsupported(user, List.of("exec", "auth-provider", "as"));
        this.url = ConfiguredCalls.url(context.server());
        var trust =
                trust(
                        cluster,
                        context.findIdentity()
                                .map(own -> new ClientIdentity(own.chain(), own.key())));
        String serverName = Fields.text(cluster, "tls-server-name");
        this.tls = serverName.isEmpty() ? trust : trust.withServerName(serverName);
    }

    static WebhookKubeconfig read(Path file) throws IOException {
        try {
            var kubeconfig = new WebhookKubeconfig(KubeconfigContext.read(file));
            var _ = kubeconfig.authorization();
            return kubeconfig;
        } catch (NoSuchFileException e) {
            throw missing(e);
        } catch (ApiStatusException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    URI url() {
        return url;
    }

    UpstreamTls tls() {
        return tls;
    }

    /**
     * The Authorization header. A token file is read for each call, so it can be rotated. As in
     * client-go, credentials are never sent without TLS.
     */
    Optional<String> authorization() throws IOException {
        if (!url.getScheme().equals("https")) {
            return Optional.empty();
        }
        try {
            var token = context.findToken();
            if (token.isPresent()) {
                return Optional.of("Bearer " + token.get());
            }
        } catch (NoSuchFileException e) {
            throw missing(e);
        }
        String basic = Fields.text(user, "username") + ":" + Fields.text(user, "password");
        return basic.equals(":")
                ? Optional.empty()
                : Optional.of("Basic " + Base64.getEncoder().encodeToString(basic.getBytes(UTF_8)));
    }

    private static void rejectUnsupported(JsonNode entry, List<String> fields) throws IOException {
        for (String field : fields) {
            if (entry.hasNonNull(field)) {
                throw new IOException(field + " is not supported in a webhook's kubeconfig");
            }
        }
    }

    private UpstreamTls trust(JsonNode cluster, Optional<ClientIdentity> identity)
            throws IOException {
        var ca = context.findCa();
        if (!Fields.flag(cluster, "insecure-skip-tls-verify")) {
            return ca.map(pem ->
                            UpstreamTls.verifying(PeerCertificates.requireBundle(pem), identity))
                    .orElseGet(() -> UpstreamTls.verifyingByWellKnown(identity));
        }
        if (ca.isPresent()) {
            throw new IOException(
                    "certificate-authority and insecure-skip-tls-verify cannot both be set");
        }
        return UpstreamTls.insecure(identity);
    }

    private static IOException missing(NoSuchFileException cause) {
        return new IOException(cause.getFile() + " does not exist", cause);
    }
}

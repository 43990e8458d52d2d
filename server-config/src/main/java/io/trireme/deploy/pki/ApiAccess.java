package io.trireme.deploy.pki;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.api.io.SslContexts;
import io.trireme.api.pem.Pem;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.pki.ClusterPki.ClientFiles;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * An API server and the credentials with which a command calls it.
 *
 * @param namespace the one to use if the command names none
 */
public record ApiAccess(URI server, SSLContext tls, Optional<String> token, String namespace) {
    private static final String DEFAULT_NAMESPACE = "default";

    /** With a client certificate. */
    public static ApiAccess of(HostPort server, ClientFiles client) {
        return new ApiAccess(
                URI.create("https://" + server),
                TlsContexts.mutual(client.ca(), client.certificate(), client.key()),
                Optional.empty(),
                DEFAULT_NAMESPACE);
    }

    /**
     * The current context of a kubeconfig that has a CA, and a client certificate or a token.
     *
     * @throws ConfigException naming what the file lacks
     */
    public static ApiAccess ofKubeconfig(Path file) throws IOException {
        try {
            var context = KubeconfigContext.read(file);
            URI server = URI.create(context.server());
            if (!"https".equals(server.getScheme()) || server.getHost() == null) {
                throw new IllegalArgumentException("the server must be an https:// URL");
            }
            byte[] ca =
                    context.findCa()
                            .orElseThrow(
                                    () ->
                                            new IllegalArgumentException(
                                                    "certificate-authority is missing"));
            Optional<String> token = context.findToken();
            var keys =
                    context.findIdentity()
                            .map(own -> SslContexts.presenting(own.chain(), own.key()));
            if (token.isEmpty() && keys.isEmpty()) {
                throw new IllegalArgumentException(
                        "the user needs a client certificate or a token; exec plugins are not supported");
            }
            SSLContext tls =
                    SslContexts.of(
                            SslContexts.trusting(Pem.certificates(ca)),
                            keys.orElse(new KeyManager[0]));
            return new ApiAccess(
                    server, tls, token, context.findNamespace().orElse(DEFAULT_NAMESPACE));
        } catch (IllegalArgumentException e) {
            throw new ConfigException("kubeconfig " + file + ": " + e.getMessage(), e);
        }
    }

    /** Sends a GET and returns the response, whatever its status. */
    public ApiResponse get(String target) throws IOException, InterruptedException {
        ApiCall call = ApiCall.get(target);
        try (var transport = new HttpTransport(HttpTransportConfig.of(List.of(server), tls))) {
            return transport.call(
                    token.map(one -> call.withHeader("authorization", "Bearer " + one))
                            .orElse(call));
        } catch (ApiUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Without the token. */
    @Override
    public String toString() {
        return server.toString();
    }
}

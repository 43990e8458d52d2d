package io.trireme.deploy.command;

import io.trireme.client.http.HttpTransportConfig;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.ApiAccess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A kubeconfig whose user has a client certificate, as {@code trireme kubeconfig} prints. */
final class CertificateKubeconfig {
    private CertificateKubeconfig() {}

    /**
     * The server and the credentials of the current context.
     *
     * @throws ConfigException naming the file and the fault in it
     */
    static HttpTransportConfig read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new ConfigException("cannot read the kubeconfig " + file);
        }
        try {
            var access = ApiAccess.ofKubeconfig(file);
            if (access.token().isPresent()) {
                throw new ConfigException(
                        file + ": the user needs a client certificate, not a token");
            }
            return HttpTransportConfig.of(List.of(access.server()), access.tls());
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + "; create it with `trireme kubeconfig`", e);
        }
    }
}

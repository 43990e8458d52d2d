package io.trireme.deploy.command;

import io.trireme.client.http.HttpTransportConfig;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A kubeconfig whose user has a client certificate, as {@code trireme kubeconfig} prints. */
public final class CertificateKubeconfig {
    private CertificateKubeconfig() {}

    /**
     * The server and the credentials of the current context.
     *
     * @throws ConfigException naming the file and the fault in it
     */
    public static HttpTransportConfig read(Path file) throws IOException, InterruptedException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new ConfigException("cannot read the kubeconfig " + file);
        }
        try {
            var named = NamedKubeconfig.read(List.of(file), Optional.empty());
            var access = named.endpoint();
            if (named.context().findIdentity().isEmpty()
                    || !access.authenticate().headers().isEmpty()) {
                throw new ConfigException(
                        file + ": the user needs a client certificate, not a token");
            }
            return HttpTransportConfig.of(access.servers(), access.authenticate().tls());
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + "; create it with `trireme kubeconfig`", e);
        }
    }
}

package io.trireme.config.admin;

import io.trireme.client.kubeconfig.Credentials;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.pki.ClusterPki;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * Addresses of the API, and the credentials for them.
 *
 * @param servers tried in this order
 * @param forwardTo the server to which those addresses must forward each request
 */
public record Endpoint(List<URI> servers, Credentials credentials, Optional<String> forwardTo) {

    public static Endpoint of(List<URI> servers, SSLContext tls) {
        return new Endpoint(servers, Credentials.of(tls), Optional.empty());
    }

    /** With the administrator's certificate from a pki-dir. */
    public static Endpoint asAdmin(HostPort server, Path pkiDir) {
        return of(List.of(server.url()), adminTls(pkiDir));
    }

    public static SSLContext adminTls(Path pkiDir) {
        var admin = ClusterPki.admin(pkiDir).require("copy the operator's admin.* there");
        return TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
    }

    /** The same credentials for other addresses. */
    public Endpoint at(List<URI> others) {
        return new Endpoint(others, credentials, forwardTo);
    }

    /**
     * Returns the current credentials, for which an exec plugin may have to run.
     *
     * @throws ConfigException so that no caller retries, and asks a person to log in again and
     *     again
     */
    public Credentials.Snapshot authenticate() throws InterruptedException {
        try {
            return credentials.current();
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }
}

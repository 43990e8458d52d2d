package io.trireme.deploy.embedded;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ResourceClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.wait.Wait;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.certificates.ApiCertificateNames;
import io.trireme.server.Server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An in-process server: a real API server with its store, controllers and scheduler. Clients
 * connect as a cluster administrator, with {@link #kubeconfig} or with the address and
 * certificates.
 */
public final class EmbeddedControlPlane implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(50);

    private final LocalCluster cluster;
    private final Server server;
    private final URI address;
    private final HttpTransport transport;
    private final HollowNodes nodes = new HollowNodes();

    private EmbeddedControlPlane(LocalCluster cluster, Server server, URI address) {
        this.address = address;
        this.cluster = cluster;
        this.server = server;
        var tls = TlsContexts.mutual(ca(), certificate(), key());
        this.transport = new HttpTransport(HttpTransportConfig.of(List.of(address()), tls));
    }

    /**
     * Starts an empty control plane in a temporary directory, on free ports. When it returns, the
     * controllers are running and pods can be created in the namespace {@code default}.
     *
     * @throws IOException if it fails to start within two minutes; no files are left behind
     */
    public static EmbeddedControlPlane open() throws IOException, InterruptedException {
        return open(List.of());
    }

    /**
     * Like {@link #open()}, with additional settings.
     *
     * @param settings in the form that {@code trireme server} takes, such as {@code
     *     --feature-gates=MaxUnavailableStatefulSet=true}
     * @throws ConfigException if a setting is unknown or its value is invalid
     */
    public static EmbeddedControlPlane open(List<String> settings)
            throws IOException, InterruptedException {
        return open(folder -> LocalCluster.forThisProcess(folder, 1), settings, Optional.empty());
    }

    /** Writes a cluster of one server into an empty directory. */
    @FunctionalInterface
    interface ClusterFiles {
        LocalCluster write(Path folder) throws IOException;
    }

    /**
     * Like {@link #open(List)}, for clients on other machines.
     *
     * @param bind replaces the free loopback port, to which {@link #kubeconfig} still leads
     */
    static EmbeddedControlPlane open(
            ClusterFiles files, List<String> settings, Optional<HostPort> bind)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("trireme-");
        try {
            var cluster = files.write(folder);
            var all = new ArrayList<>(List.of("--backup-interval=0", "--archive-retention=0"));
            all.addAll(settings);
            // There is no balancer, so the server itself listens where the kubeconfig leads.
            HostPort api = bind.orElse(cluster.layout().balancer());
            all.add("--api-bind=" + api);
            String name = cluster.layout().servers().getFirst().name();

            var config = cluster.configuration(name, all.toArray(String[]::new));
            new ApiCertificateNames(config).addMissing(Instant.now());
            var server = Server.open(config, InstantSource.system(), new SecureRandom());
            var opened = new EmbeddedControlPlane(cluster, server, api.reachedHere().url());
            try {
                opened.awaitReady();
                return opened;
            } catch (IOException | InterruptedException | RuntimeException e) {
                opened.transport.close();
                server.close();
                throw e;
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            PrivateFolder.delete(folder);
            throw e;
        }
    }

    private void awaitReady() throws IOException, InterruptedException {
        var accounts = new ApiClient(transport).resource(ServiceAccount.class);
        await("the control plane", () -> ready(accounts));
    }

    /**
     * Adds nodes that report pods as running but run no containers, and waits until pods can be
     * scheduled on them.
     *
     * @return their names, which continue {@code node-1}, {@code node-2}, …
     * @throws IOException if a node is not ready within two minutes
     */
    public List<String> addHollowNodes(int count) throws IOException, InterruptedException {
        if (count < 0) {
            throw new IllegalArgumentException("count must not be negative: " + count);
        }
        var client = new ApiClient(transport);
        List<String> names = nodes.add(count, client);
        for (String name : names) {
            await(
                    name,
                    () ->
                            client.resource(Node.class)
                                    .find("", name)
                                    .filter(node -> node.getSpec().getTaints().isEmpty())
                                    .isPresent());
        }
        return names;
    }

    private void await(String what, Wait.Attempt<Boolean, IOException> ready)
            throws IOException, InterruptedException {
        Wait wait = Wait.upTo(START_LIMIT).every(POLL);
        while (!ready.run()) {
            if (server.fault().isDone()) {
                throw new IOException("the control plane stopped", server.fault().join());
            }
            if (!wait.pause()) {
                throw new IOException(
                        what + " is not ready after " + START_LIMIT.toSeconds() + " s");
            }
        }
    }

    /** A controller creates this account at the end of startup; pods are rejected until then. */
    private static boolean ready(ResourceClient<ServiceAccount> accounts)
            throws InterruptedException {
        try {
            return accounts.find("default", "default").isPresent();
        } catch (ApiUnreachableException | ApiClientException _) {
            return false; // The store has no leader yet, or roles are still being made.
        }
    }

    /** The API server's address, {@code https://127.0.0.1:PORT}. */
    public URI address() {
        return address;
    }

    HttpTransport transport() {
        return transport;
    }

    CompletableFuture<Throwable> fault() {
        return server.fault();
    }

    /** A kubeconfig file with the address, the CA, and the administrator's certificate and key. */
    public Path kubeconfig() {
        return cluster.kubeconfig();
    }

    /** The CA that signed the API server's certificate, in PEM. */
    public Path ca() {
        return cluster.admin().ca();
    }

    /** The administrator's certificate, in PEM. */
    public Path certificate() {
        return cluster.admin().certificate();
    }

    /** The key of {@link #certificate}, RSA, in PEM. */
    public Path key() {
        return cluster.admin().key();
    }

    /**
     * Stops the control plane and deletes its files; idempotent.
     *
     * @throws UncheckedIOException if files cannot be deleted
     */
    @Override
    public void close() {
        nodes.close();
        transport.close();
        server.close();
        try {
            if (Files.exists(cluster.folder())) {
                PrivateFolder.delete(cluster.folder());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

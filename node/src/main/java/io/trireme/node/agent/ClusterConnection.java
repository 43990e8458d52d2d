package io.trireme.node.agent;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The node's authenticated connection to its cluster. It joins first if the node has not yet. */
final class ClusterConnection implements AutoCloseable {
    static final String USER_AGENT = "kubelet/trireme-agent";

    private static final Logger log = LoggerFactory.getLogger(ClusterConnection.class);

    /** After this time a renewal starts over, and notices if the certificate has expired. */
    private static final Duration RENEWAL_TIMEOUT = Duration.ofMinutes(15);

    private static final Duration TOKEN_POLL = Duration.ofSeconds(2);

    private final JoinConfig config;
    private final NodeCertificate certificate;
    private final boolean besideKubelet;
    private final DataDirectory directory;
    private final InstantSource clock;
    private final ApiServers servers;
    private final TrustStore trust;
    private final HistoryFollower history;
    private final ApiBalancer balancer;
    private final CertificateRotation rotation;

    private ClusterConnection(
            AgentConfig agent,
            DataDirectory directory,
            InstantSource clock,
            RandomGenerator random,
            Consumer<String> historyChanged)
            throws IOException, InterruptedException {
        this.config = agent.join();
        this.certificate = NodeCertificate.client(agent.nodeName());
        this.directory = directory;
        this.clock = clock;
        this.besideKubelet = !agent.runs(AgentConfig.Part.KUBELET);

        this.servers = ApiServers.load(config.servers(), directory, random);
        this.history = new HistoryFollower(agent.nodeName(), directory, servers, historyChanged);
        var deadline = Deadline.in(config.timeout());
        Optional<Credential> stored = findStored();
        // Before any connection, so that a missing or malformed token is reported at once.
        Optional<BootstrapToken> token =
                stored.isPresent()
                        ? Optional.empty()
                        : Optional.of(requireToken("this node has not joined a cluster yet"));
        this.trust = TrustStore.open(config, directory, deadline);
        this.rotation = new CertificateRotation(certificate, directory, trust, clock, random);
        // A certificate of a dropped CA is replaced in the background, so the pods keep their
        // agent.
        Credential credential =
                token.isEmpty()
                        ? replaceIfExpired(stored.get(), deadline)
                        : join(token.get(), stored, deadline);
        this.balancer =
                ApiBalancer.open(
                        servers::candidates, connector(credential), ApiBalancer.Timing.DEFAULT);
        history.start(balancer);
        rotation.start(
                Optional.of(credential), this::renew, next -> balancer.reconnect(connector(next)));
    }

    /**
     * Returns at once if the data directory holds a valid client certificate.
     *
     * @param historyChanged receives the reason once the connection is of no more use
     * @throws AgentConfigException if the token, the CA hash or the data directory is wrong
     * @throws IOException if the join does not finish within its timeout
     */
    static ClusterConnection open(
            AgentConfig config,
            DataDirectory directory,
            InstantSource clock,
            RandomGenerator random,
            Consumer<String> historyChanged)
            throws IOException, InterruptedException {
        return new ClusterConnection(config, directory, clock, random, historyChanged);
    }

    ApiClient client() {
        return new ApiClient(balancer).withUserAgent(USER_AGENT);
    }

    ApiServers servers() {
        return servers;
    }

    TrustStore trust() {
        return trust;
    }

    CertificateRotation rotation() {
        return rotation;
    }

    private Optional<Credential> findStored() throws IOException {
        var stored = directory.find(certificate.fileName(), Credential::parse);
        if (stored.isPresent() && !certificate.matches(stored.get().certificate())) {
            throw new AgentConfigException(
                    "%s belongs to %s, not to node %s; correct --node-name or use another --data-dir"
                            .formatted(
                                    directory.path(certificate.fileName()),
                                    stored.get().certificate().getSubjectX500Principal(),
                                    certificate.nodeName()));
        }
        return stored;
    }

    /** Without a valid token the agent starts all the same: the clock may only be wrong. */
    private Credential replaceIfExpired(Credential stored, Deadline deadline)
            throws IOException, InterruptedException {
        try {
            Optional<BootstrapToken> token =
                    stored.isExpired(clock.instant()) ? config.token().find() : Optional.empty();
            return token.isPresent() ? join(token.get(), Optional.of(stored), deadline) : stored;
        } catch (AgentConfigException e) {
            boolean noValidToken =
                    e.getCause() instanceof NoSuchFileException
                            || e.getCause() instanceof ApiClientException;
            if (!noValidToken) {
                throw e;
            }
            return stored; // The rotation tries again at once, and logs the reason.
        }
    }

    private Optional<String> findRevocation(Credential credential) {
        if (trust.isDropped(credential)) {
            return Optional.of(
                    "the node's client certificate is from a CA that the cluster has dropped, so it needs a token from `trireme token create --worker --node %s`"
                            .formatted(certificate.nodeName()));
        }
        return rotation.isRevoked(Optional.of(credential))
                ? Optional.of("the node's client certificate is revoked")
                : Optional.empty();
    }

    private BootstrapToken requireToken(String why) throws IOException {
        return config.token()
                .find()
                .orElseThrow(() ->
                        new AgentConfigException(
                                why + "; pass a bootstrap token with --token or --token-file"));
    }

    private Credential join(BootstrapToken token, Optional<Credential> previous, Deadline deadline)
            throws IOException, InterruptedException {
        Credential issued = bootstrap(token, previous, deadline);
        directory.write(certificate.fileName(), issued.pem());
        log.atInfo()
                .addKeyValue("node", certificate.nodeName())
                .addKeyValue("notAfter", issued.notAfter())
                .log("joined the cluster");
        return issued;
    }

    private Credential renew(Optional<Credential> current)
            throws IOException, InterruptedException {
        Credential credential = current.orElseThrow();
        Optional<String> revocation = findRevocation(credential);
        Optional<BootstrapToken> token =
                revocation.isPresent()
                        ? Optional.of(requireToken(revocation.get()))
                        : awaitTokenWhileOutOfDate(credential);
        var deadline = Deadline.in(RENEWAL_TIMEOUT);
        return token.isPresent()
                ? bootstrap(token.get(), current, deadline)
                : CertificateRequests.obtain(client(), certificate, deadline);
    }

    /** Returns empty once the certificate is valid by this machine's clock or by the server's. */
    private Optional<BootstrapToken> awaitTokenWhileOutOfDate(Credential credential)
            throws InterruptedException {
        String logged = "";
        while (true) {
            Optional<String> dates =
                    Credential.findDateProblem(credential.certificate(), clock.instant());
            if (dates.isEmpty() || isAccepted()) {
                return Optional.empty();
            }
            Optional<BootstrapToken> token = Optional.empty();
            String reason = "the certificate " + dates.get();
            try {
                token = config.token().findForRenewal();
            } catch (IOException | AgentConfigException e) {
                reason += "; " + e.getMessage();
            }
            if (!reason.equals(logged)) {
                logged = reason;
                log.atWarn()
                        .addKeyValue("reason", reason)
                        .addKeyValue(
                                "remedy",
                                "if the clock is wrong, correct it. Otherwise a worker needs a token: run `trireme token create --worker` on a server, and the command that it prints here")
                        .log("the node's client certificate is not valid now, retrying");
            }
            if (token.isPresent()) {
                return token;
            }
            Thread.sleep(TOKEN_POLL);
        }
    }

    private boolean isAccepted() throws InterruptedException {
        try {
            return client().call(ApiCall.get("/api")).success();
        } catch (ApiUnreachableException _) {
            return false; // The balancer reports that.
        }
    }

    private Credential bootstrap(
            BootstrapToken token, Optional<Credential> previous, Deadline deadline)
            throws IOException, InterruptedException {
        return TlsBootstrap.run(
                certificate,
                token,
                servers,
                trust.cas(),
                deadline,
                request -> {
                    var annotations = new TreeMap<String, String>();
                    previous.ifPresent(old -> annotations.putAll(old.proofFor(request)));
                    if (besideKubelet) {
                        annotations.put(NodeClaim.SHARED_ANNOTATION, "true");
                    }
                    return annotations;
                });
    }

    private Function<URI, ApiTransport> connector(Credential credential) {
        return history.guard(
                        ApiBalancer.over(ApiTls.context(_ -> trust.cas(), Optional.of(credential))))
                .andThen(transport ->
                        new RevocationDetector(
                                transport, revoked -> rotation.setRevoked(credential, revoked)));
    }

    @Override
    public void close() {
        history.close();
        rotation.close();
        balancer.close();
    }
}

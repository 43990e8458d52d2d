package io.trireme.node.agent;

import io.trireme.api.timeline.Relation;
import io.trireme.api.timeline.TimelineReport;
import io.trireme.client.ApiClient;
import io.trireme.common.pem.Pem;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/** The agent's ways to reach API servers, for the commands that set up and remove a node. */
public final class AgentAccess {
    private final Path state;
    private final String nodeName;

    /** Takes no lock on the data directory, so the agent may be running. */
    public AgentAccess(Path dataDirectory, String nodeName) {
        this.state = dataDirectory.resolve("agent");
        this.nodeName = nodeName;
    }

    /**
     * Performs one TLS handshake, and returns a context that trusts only API servers of that CA.
     *
     * @throws AgentConfigException if the server presents another CA
     */
    public static SSLContext pinnedTls(URI server, CaHash pin) throws IOException {
        var cas = List.of(CaDiscovery.fetch(List.of(server), pin));
        return ApiTls.context(_ -> cas, Optional.empty());
    }

    /** A context with a client certificate that trusts the CA's API servers at any address. */
    public static SSLContext mutualTls(Path ca, Path certificate, Path key) throws IOException {
        var cas = Pem.certificates(Files.readAllBytes(ca));
        var credential =
                new Credential(
                        Pem.certificates(Files.readAllBytes(certificate)),
                        Pem.privateKey(Files.readAllBytes(key)));
        return ApiTls.context(_ -> cas, Optional.of(credential));
    }

    /** A context with the node's client certificate; empty until the node has joined. */
    public Optional<SSLContext> findTls() throws IOException {
        Path file = state.resolve(NodeCertificate.client(nodeName).fileName());
        return Files.exists(file)
                ? Optional.of(mutualTls(state.resolve("ca.crt"), file, file))
                : Optional.empty();
    }

    /** As {@link #findTls}, but also empty while the certificate is expired or not valid yet. */
    public Optional<SSLContext> findUnexpiredTls(Instant now) throws IOException {
        Path file = state.resolve(NodeCertificate.client(nodeName).fileName());
        return Files.exists(file)
                        && Credential.findDateProblem(
                                        Credential.parse(Files.readAllBytes(file)).certificate(),
                                        now)
                                .isEmpty()
                ? findTls()
                : Optional.empty();
    }

    /**
     * Whether a server with the pinned CA belongs to this node's cluster, whose CA may have been
     * rotated since the node joined.
     */
    public boolean isOwnCluster(URI server, CaHash pin) throws IOException {
        Path file = state.resolve(TrustStore.CA_FILE);
        if (Files.notExists(file)) {
            return false;
        }
        var cas = Pem.certificates(Files.readAllBytes(file));
        return cas.stream().map(CaHash::of).anyMatch(pin::equals)
                || CaDiscovery.findSuccessor(List.of(server), pin, cas).isPresent();
    }

    /**
     * The report of a server that does not continue the node's history. Empty also if it cannot
     * tell.
     *
     * @throws AgentConfigException if the node's cluster has replaced the server's
     */
    public Optional<TimelineReport> findOtherHistory(ApiClient server)
            throws IOException, InterruptedException {
        if (Files.notExists(state.resolve(FollowedHistory.FILE))) {
            return Optional.empty();
        }
        FollowedHistory own = readHistory();
        var report = TimelineReport.parse(server.call(own.comparison()).body());
        return switch (report.map(own::relationOf).orElse(Relation.UNKNOWN)) {
            case CONTINUES, UNKNOWN, UNCONFIRMED -> Optional.empty();
            case REPLACED, ROLLED_BACK, FORKED, UNRELATED -> report;
            case SUPERSEDED ->
                    throw new AgentConfigException(
                            "that server belongs to cluster %s, which %s has replaced, so the node does not follow it; use a server of the new cluster. To go back, first stop the agent and delete %s"
                                    .formatted(
                                            report.orElseThrow().clusterId(),
                                            own.clusterId(),
                                            state.resolve(FollowedHistory.FILE)));
        };
    }

    /** Makes the agent, which must be stopped, follow this history. */
    public void acceptHistory(TimelineReport report) throws IOException {
        try (var directory = DataDirectory.open(state.getParent())) {
            directory.write(FollowedHistory.FILE, readHistory().moveTo(report).bytes());
        }
    }

    private FollowedHistory readHistory() throws IOException {
        return DataDirectory.find(state.resolve(FollowedHistory.FILE), FollowedHistory::parse)
                .orElseThrow();
    }

    /** Makes the agent, which must be stopped, join with a token at its next start. */
    public void deleteClientCertificate() throws IOException {
        Files.delete(state.resolve(NodeCertificate.client(nodeName).fileName()));
    }

    public boolean hasServingCertificate() {
        return Files.exists(state.resolve(NodeCertificate.servingOnServer(nodeName).fileName()));
    }

    /** Whether the node has a serving certificate that is not valid at this address. */
    public boolean servesOtherAddress(InetAddress address) throws IOException {
        if (!hasServingCertificate()) {
            return false;
        }
        var wanted = NodeCertificate.serving(nodeName, address);
        var stored =
                Credential.parse(Files.readAllBytes(state.resolve(wanted.fileName())))
                        .certificate();
        return !wanted.matches(stored)
                && !NodeCertificate.servingOnServer(nodeName).matches(stored);
    }

    /** The last known endpoints of the {@code kubernetes} Service. */
    public List<URI> knownServers() throws IOException {
        Path file = state.resolve(ApiServers.FILE);
        return Files.exists(file) ? ApiServers.parse(Files.readAllBytes(file)) : List.of();
    }
}

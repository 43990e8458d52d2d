package io.trireme.machine.install;

import io.trireme.api.names.IpAddress;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.wait.NotYetException;
import io.trireme.config.wait.Wait;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.CaHash;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinApi;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.JoinToken;
import io.trireme.operations.members.MemberRequest;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * {@code init} and {@code join} on machines that boot in any order
 * (docs/decisions/installation.md). It finds the cluster, and leaves the installation to {@link
 * Init} and {@link Join}.
 *
 * @param servers the API addresses; only the first may found the cluster
 */
public record Unattended(Machine machine, MachineSpec spec, List<HostPort> servers) {
    /** The first server stores the workers' token just after it has become ready. */
    private static final Duration TOKEN_DELAY = Duration.ofSeconds(30);

    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(20);

    /** Several times the interval at which members call a peer that is down. */
    private static final Duration CALLER_WAIT = Duration.ofSeconds(10);

    /** Checks the options, and describes what {@link #init} or {@link #join} would do. */
    public String plan(PreparedSecrets secrets, boolean init)
            throws IOException, InterruptedException {
        requireValid(secrets);
        if (machine.files().isInstalled()) {
            return spec.name() + " is already set up, and would start its services.";
        }
        if (init) {
            var _ = new Init(machine, spec, Optional.empty()).plan();
        }
        return "%s would wait for a ready server among %s and join it, in place of any member at %s.%s"
                .formatted(
                        spec.name(),
                        servers,
                        spec.address(),
                        init && mayFound(secrets)
                                ? secrets.findFoundingObstacle(machine.now())
                                        .map(" It would create no cluster: %s."::formatted)
                                        .orElse(
                                                " If all of them are empty, it would create the cluster.")
                                : "");
    }

    /**
     * Joins the cluster, or founds it if there is none.
     *
     * @param tokenExpiry gives that of the workers' token from the time of the founding; empty for
     *     never
     * @return whether this machine is the founder
     */
    public boolean init(PreparedSecrets secrets, Function<Instant, Optional<Instant>> tokenExpiry)
            throws IOException, InterruptedException {
        requireValid(secrets);
        warnOfClusterKeys(secrets);
        var _ = ServerSettings.chosen(spec).validate();
        Optional<HostPort> existing;
        if (isFounder() && machine.findServer().isPresent()) {
            existing = Optional.empty();
        } else if (mayFound(secrets) && (isFounder() || !machine.files().isInstalled())) {
            List<HostPort> others = servers.subList(1, servers.size());
            existing =
                    others.isEmpty()
                            ? findUnlistedServer(secrets)
                            : search(others, secrets.caHash())
                                    .awaitServerOrAllEmpty(emptyServers(secrets));
        } else {
            existing = Optional.of(awaitServer(secrets));
        }
        machine.waiter().resetDeadline();
        if (existing.isPresent()) {
            joinThrough(existing.get(), secrets);
        } else {
            requireInTime(secrets);
            new Init(machine, spec, Optional.empty())
                    .found(secrets, tokenExpiry.apply(machine.now()));
        }
        return existing.isEmpty();
    }

    /** Joins as a server, and never founds a cluster. */
    public void join(PreparedSecrets secrets) throws IOException, InterruptedException {
        requireValid(secrets);
        warnOfClusterKeys(secrets);
        HostPort through = awaitServer(secrets);
        machine.waiter().resetDeadline();
        joinThrough(through, secrets);
    }

    /** Returns a ready server that has had the time to learn the token. */
    public HostPort awaitServer(JoinToken token) throws IOException, InterruptedException {
        HostPort through = search(servers, token.caHash()).awaitServer();
        URI url = JoinClient.url(through);
        try (var cluster =
                new JoinClient(List.of(url), AgentAccess.pinnedTls(url, token.caHash()))) {
            // The join reports a token that stays unknown, and any other failure.
            boolean _ =
                    machine.files().isInstalled()
                            || Wait.upTo(TOKEN_DELAY)
                                    .every(Duration.ofSeconds(1))
                                    .reaches(() -> knows(cluster, token));
        }
        machine.waiter().resetDeadline();
        return through;
    }

    private boolean knows(JoinClient cluster, JoinToken token) throws InterruptedException {
        try {
            var _ =
                    cluster.check(
                            token, new JoinApi.Machine(spec.name(), spec.address(), false, ""));
            return true;
        } catch (ApiClientException e) {
            return e.code() != 401 && !e.isForbidden();
        } catch (ApiUnreachableException _) {
            return false;
        }
    }

    private void requireValid(PreparedSecrets secrets) throws IOException {
        // A reinstalled first server would not ask a server that the list lacks.
        if (secrets.canFound()
                && (servers.stream().noneMatch(this::isOwn)
                        || servers.stream()
                                .anyMatch(one -> IpAddress.findStrict(one.host()).isEmpty()))) {
            throw new ConfigException(
                    "--server-addresses must be the IP addresses of all servers, including this machine's %s, but is %s"
                            .formatted(spec.address(), servers));
        }
        MachineFiles files = machine.files();
        boolean _ =
                new InstallRecord(isFounder() ? "init" : "join", spec.options(), "")
                        .withInstalledHash(files)
                        .isNew(files);
        Optional<ServerConfig> server = machine.findServer();
        if (server.isPresent()
                && !ClusterTokens.caHash(server.get().clientCa()).equals(secrets.caHash())
                && !new CaFiles(server.get().pkiDir()).succeeds(secrets.cas(), machine.now())) {
            throw new ConfigException(
                    "the secrets file is not for this machine's cluster, or is older than a CA rotation; `trireme prepare --existing DIR` writes a current one");
        }
        requireUnexpired(secrets);
    }

    /** A server that has its own keys needs no credential from the file. */
    private void requireUnexpired(PreparedSecrets secrets) throws IOException {
        Optional<Instant> expiry = secrets.findExpiry().filter(machine.now()::isAfter);
        if (expiry.isPresent() && machine.findServer().isEmpty() && !isFounder()) {
            throw new ConfigException(
                    "the secrets file expired at %s. Nothing was changed; to join a cluster, run `trireme prepare --existing DIR` on one of its servers, or for a new cluster `trireme prepare DIR`"
                            .formatted(expiry.get()));
        }
    }

    private void warnOfClusterKeys(PreparedSecrets secrets) {
        if (secrets.holdsClusterKeys()) {
            machine.report(
                    "warning: this secrets file is from release 0.4.0, holds the cluster's keys and never expires. Once all machines have joined, revoke it with `trireme secrets rotate-recovery-key` and `trireme certificates rotate-ca`");
        }
    }

    /** An old file's cluster may live on in unlisted servers that are off or unreachable. */
    private void requireInTime(PreparedSecrets secrets) throws IOException {
        Optional<String> obstacle = secrets.findFoundingObstacle(machine.now());
        if (obstacle.isPresent() && !isFounder()) {
            throw new ConfigException(
                    "found no server to join, and %s. Nothing was changed; add the cluster's other servers to --server-addresses, or run `trireme prepare` again for a new cluster"
                            .formatted(obstacle.get()));
        }
    }

    private boolean isFounder() throws IOException {
        return InstallRecord.isFromInit(machine.files());
    }

    private boolean mayFound(PreparedSecrets secrets) {
        return secrets.canFound() && isOwn(servers.getFirst());
    }

    private boolean isOwn(HostPort server) {
        return IpAddress.findStrict(server.host())
                .map(IpAddress::canonical)
                .equals(Optional.of(spec.address()));
    }

    private HostPort awaitServer(PreparedSecrets secrets) throws IOException, InterruptedException {
        // This machine comes last, because its own server may be a learner.
        var ordered = servers.stream().sorted(Comparator.comparing(this::isOwn)).toList();
        ClusterSearch search = search(ordered, secrets.caHash());
        if (machine.findServer().isPresent()) {
            // The quorum may need it.
            machine.start(Service.SERVER);
        }
        if (machine.files().isInstalled()) {
            return search.awaitServer();
        }
        try (var _ = emptyServers(secrets).announce(spec.address())) {
            return search.awaitServer();
        }
    }

    /** A cluster that has grown from one server is missing from that server's list. */
    private Optional<HostPort> findUnlistedServer(PreparedSecrets secrets)
            throws IOException, InterruptedException {
        Optional<String> caller =
                emptyServers(secrets).findCallingMember(spec.address(), CALLER_WAIT);
        if (caller.isEmpty()) {
            return Optional.empty();
        }
        var server = new HostPort(caller.get(), servers.getFirst().port());
        return Optional.of(search(List.of(server), secrets.caHash()).awaitServer());
    }

    private ClusterSearch search(List<HostPort> among, CaHash ca) {
        return new ClusterSearch(
                among,
                server -> ClusterSearch.probe(server, ca),
                machine.waiter().limit(),
                machine::report);
    }

    private EmptyServerChallenge emptyServers(PreparedSecrets secrets) {
        return new EmptyServerChallenge(secrets, servers, ServerSettings.RAFT_PORT);
    }

    private void joinThrough(HostPort through, PreparedSecrets secrets)
            throws IOException, InterruptedException {
        requireUnexpired(secrets);
        machine.report("Joining the cluster at " + through + ".");
        Waiter waiter = machine.waiter();
        List<URI> url = List.of(JoinClient.url(through));
        Optional<ServerConfig> own = machine.findServer();
        try (var admin =
                own.isPresent()
                        ? JoinClient.asAdmin(url, own.get().pkiDir())
                        : new JoinClient(url, secrets.adminTls(machine.now()))) {
            if (!machine.files().isInstalled()) {
                waiter.until(
                        "the removal of this machine's former member",
                        () -> removeFormerMember(admin));
            }
            JoinToken token = waiter.get("a token", () -> admin.createServerToken(TOKEN_LIFETIME));
            try {
                new Join(machine, spec, through, token, true).unattended().run();
            } finally {
                revoke(admin, token.bootstrap().id());
            }
        }
    }

    /**
     * A member at this empty machine's address has lost its log and its vote, so it must join
     * again. A namesake at another address may be alive, and stays.
     */
    private void removeFormerMember(JoinClient admin) throws IOException, InterruptedException {
        var own =
                Optional.of(new HostPort(spec.address(), ServerSettings.RAFT_PORT).socketAddress());
        for (JsonNode member : admin.members()) {
            if (HostPort.parse(member.path("address").asString())
                    .map(HostPort::socketAddress)
                    .equals(own)) {
                String name = member.path("name").asString();
                if (member.path("reachable").asBoolean(false)) {
                    throw new NotYetException(name + " still responds at this machine's address");
                }
                remove(admin, name);
                machine.report(
                        "Removed the member " + name + ", whose data this machine no longer has.");
                throw new NotYetException(name + " is still listed");
            }
        }
    }

    private static void remove(JoinClient admin, String name)
            throws NotYetException, InterruptedException {
        Optional<String> rejected;
        try {
            rejected =
                    new MemberRequest(MemberRequest.Verb.REMOVE, name, "")
                            .send(admin.transport())
                            .rejected();
        } catch (IOException e) {
            rejected = Optional.of(e.getMessage());
        }
        if (rejected.isPresent()) {
            throw new NotYetException(rejected.get());
        }
    }

    private void revoke(JoinClient admin, String token) throws InterruptedException {
        try {
            boolean _ = ClusterTokens.revoke(admin.api(), token);
        } catch (ApiClientException | ApiUnreachableException e) {
            machine.report(
                    "warning: the token " + token + " stays until it expires: " + e.getMessage());
        }
    }
}

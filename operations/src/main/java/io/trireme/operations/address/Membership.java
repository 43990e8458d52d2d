package io.trireme.operations.address;

import io.trireme.config.DefaultRoute;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ServerDiscovery;
import io.trireme.config.admin.ServerDiscovery.Server;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.store.StoreSettings;
import io.trireme.store.Members;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.membership.MemberAddresses;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/** The store's members as one server knows them. */
public final class Membership {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);

    private Membership() {}

    /**
     * The members that the server's data directory names, whether the server runs or not. Those of
     * the configuration stand in before its first start, and for a user who cannot read its data.
     */
    public static List<Members.Member> known(ServerConfig config) {
        try {
            var stored = MemberAddresses.stored(config.dataDir(), config.clusterId());
            if (!stored.isEmpty()) {
                return stored;
            }
        } catch (IOException | DataFolderException e) {
            log.atDebug().setCause(e).log("using the members of the configuration");
        }
        return config.members().entrySet().stream()
                .map(member ->
                        new Members.Member(
                                member.getKey(),
                                member.getValue().toString(),
                                Optional.empty(),
                                false))
                .toList();
    }

    /** The members as another server knows them; none if it cannot be asked. */
    public static List<Members.Member> listedBy(ServerConfig config, String server) {
        List<Members.Member> known = known(config);
        if (known.stream().noneMatch(member -> member.id().equals(server))) {
            return List.of();
        }
        try (var peers = new MemberAddresses(StoreSettings.of(config), known)) {
            return peers.listedBy(server);
        } catch (IOException e) {
            log.atDebug().addKeyValue("server", server).setCause(e).log("cannot list the members");
            return List.of();
        }
    }

    /** The Raft address of each known member. */
    public static SortedMap<String, HostPort> peers(ServerConfig config) {
        var peers = new TreeMap<String, HostPort>();
        for (var member : known(config)) {
            HostPort.parse(member.address())
                    .or(() -> Optional.ofNullable(config.members().get(member.id())))
                    .ifPresent(address -> peers.put(member.id(), address));
        }
        return peers;
    }

    /**
     * The members that a server reports, or those of its files while it does not respond. Each API
     * is expected beside its store member, at this server's port.
     */
    public static ServerDiscovery discovery(
            ServerConfig config, SSLContext admin, Duration timeout) {
        var own = Server.at(config.name(), config.ownApi(), admin);
        int port = config.apiAdvertise().port();
        return () -> {
            var servers = new TreeMap<>(Map.of(own.name(), own));
            reportedPeers(config, own, timeout)
                    .forEach((name, peer) ->
                            servers.putIfAbsent(
                                    name, Server.at(name, new HostPort(peer.host(), port), admin)));
            return List.copyOf(servers.values());
        };
    }

    private static SortedMap<String, HostPort> reportedPeers(
            ServerConfig config, Server own, Duration timeout) throws InterruptedException {
        try (var client = new AdminClient(own.endpoint(), timeout)) {
            var peers = new TreeMap<String, HostPort>();
            for (JsonNode member :
                    client.get("/trireme/v1/members", JsonNode.class).path("members")) {
                HostPort.parse(member.path("address").asString(""))
                        .ifPresent(address -> peers.put(member.path("name").asString(""), address));
            }
            return peers;
        } catch (IOException _) {
            // The server's own line of the status will say why.
            return peers(config);
        }
    }

    /** The address at which other machines reach a server's API. */
    public static HostPort advertisedApi(ServerConfig server) {
        HostPort api = server.apiAdvertise();
        if (!api.isEverywhere()) {
            return api;
        }
        return DefaultRoute.address(server.serviceFamily())
                .map(address -> new HostPort(address.getHostAddress().split("%", 2)[0], api.port()))
                .orElse(api.reachedHere());
    }

    /** The etcd API of each server: the address in the membership, else the configured one. */
    public static SortedMap<String, HostPort> etcdAddresses(ServerConfig config) {
        var addresses = new TreeMap<String, HostPort>();
        config.etcd().ifPresent(etcd -> addresses.putAll(etcd.members()));
        for (var member : known(config)) {
            member.clientUrl()
                    .flatMap(HostPort::parse)
                    .ifPresent(address -> addresses.put(member.id(), address));
        }
        return addresses;
    }

    /** Whether the others cannot change the membership without this server. */
    static boolean isOnlyVoter(String name, List<Members.Member> members) {
        return members.stream()
                .filter(member -> !member.learner())
                .map(Members.Member::id)
                .toList()
                .equals(List.of(name));
    }

    /** Calls {@link #recordOwnAddress}, and retries a failure, until the result is closed. */
    public static AutoCloseable startRecordingOwnAddress(ServerConfig config, Members members) {
        var loop =
                FeatureLoops.of(
                        "own-address",
                        "new peer address not recorded; will retry",
                        Duration.ofSeconds(1),
                        () -> {
                            recordOwnAddress(config, members);
                            return Duration.ofDays(1);
                        });
        if (hasMovedAlone(config, members.all())) {
            loop.start();
        }
        return loop;
    }

    /** Lets the only voter record its configured address, which nobody can do while it is down. */
    private static void recordOwnAddress(ServerConfig config, Members members) {
        if (hasMovedAlone(config, members.all())
                && members.update(config.name(), config.raftBind().toString())
                        instanceof MembershipOutcome.Refused refused) {
            log.atWarn().addKeyValue("reason", refused.sentence()).log("new peer address rejected");
        }
    }

    private static boolean hasMovedAlone(ServerConfig config, List<Members.Member> members) {
        return isOnlyVoter(config.name(), members)
                && findOutdatedAddress(config, members).isPresent();
    }

    /** The address at which the members list this server, if it is not the configured one. */
    public static Optional<String> findOutdatedAddress(
            ServerConfig config, List<Members.Member> members) {
        HostPort bind = config.raftBind();
        var spellings =
                List.of(bind.toString(), bind.socketAddress().getHostString() + ":" + bind.port());
        return members.stream()
                .filter(member -> member.id().equals(config.name()))
                .map(Members.Member::address)
                .filter(address -> !bind.isEverywhere() && !spellings.contains(address))
                .findFirst();
    }
}

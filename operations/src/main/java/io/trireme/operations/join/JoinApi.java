package io.trireme.operations.join;

import static java.util.Objects.requireNonNull;

import io.trireme.config.ClusterSettings;
import io.trireme.config.pki.RetiredKey;
import io.trireme.config.stored.ConfiguredFiles;

import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/** The paths and JSON bodies of the join protocol. All requests are POSTs. */
public final class JoinApi {
    static final String PREFIX = "/trireme/v1/join/";

    /** {@link Machine} to {@link Checked}, with any join token. */
    static final String CHECK = PREFIX + "check";

    /** {@link Machine} to {@link ServerSetup}, with a server token. */
    public static final String SETUP = PREFIX + "setup";

    /** With a node's certificate: deletes its own Node. */
    static final String DELETE_NODE = PREFIX + "delete-node";

    // These three take a Member, with the administrator's certificate.
    public static final String ADD = PREFIX + "add";
    static final String PROMOTE = PREFIX + "promote";
    static final String REMOVE = PREFIX + "remove";

    static final JsonMapper JSON = JsonMapper.builder().build();

    private JoinApi() {}

    /**
     * A machine that wants to join.
     *
     * @param address its IP address
     * @param resuming whether an earlier attempt left state on it, so that it may be a member
     * @param proof the last part of a server token; empty for a worker
     */
    public record Machine(String name, String address, boolean resuming, String proof) {
        public Machine {
            requireNonNull(name, "name");
            requireNonNull(address, "address");
            requireNonNull(proof, "proof");
        }
    }

    /**
     * @param timeMillis the server's clock
     * @param allowedDestination whether the server may connect to the machine's kubelet
     * @param nodeExists whether a Node has the machine's name
     * @param build the id of the server's build; empty from a checkout
     * @param ranges the settings {@code cluster-cidr} and {@code service-cidr}; a server of 0.4.0
     *     omits them
     */
    public record Checked(
            long timeMillis,
            boolean allowedDestination,
            boolean nodeExists,
            String build,
            Map<String, String> ranges) {
        public Checked {
            ranges = Objects.requireNonNullElse(ranges, Map.of());
        }
    }

    /**
     * All that a new server needs from the cluster.
     *
     * @param settings the configuration keys that are equal on all servers
     * @param members the Raft peer addresses by name
     * @param names the names and addresses that every API server's certificate has
     * @param restoredFiles the files of server.yaml that came from a backup
     * @param retiredKeys the recovery keys of earlier backups; a server of 0.4.0 omits them
     */
    public record ServerSetup(
            SortedMap<String, String> secrets,
            SortedMap<String, String> settings,
            SortedMap<String, String> members,
            List<String> names,
            int apiPort,
            Optional<ClusterSettings> clusterSettings,
            Optional<ConfiguredFiles> restoredFiles,
            List<RetiredKey> retiredKeys) {
        public ServerSetup {
            retiredKeys = Objects.requireNonNullElse(retiredKeys, List.of());
        }

        @Override
        public String toString() {
            return "ServerSetup" + members;
        }
    }

    /**
     * @param address the Raft peer address
     * @param proof from {@link JoinProof#ofMember}
     */
    public record Member(String name, String address, String proof) {
        public Member {
            requireNonNull(name, "name");
            requireNonNull(address, "address");
            requireNonNull(proof, "proof");
        }
    }
}

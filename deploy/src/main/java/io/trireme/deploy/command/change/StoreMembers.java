package io.trireme.deploy.command.change;

import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.EtcdEndpoints;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.operations.members.MemberRequest;
import io.trireme.operations.members.StoreMember;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A connection for {@code store member} and {@code store move-leader}. It never repeats a change.
 *
 * <p>On a server it uses the etcd API, which older releases have too, and which works while the
 * Kubernetes API does not.
 */
sealed interface StoreMembers extends AutoCloseable permits EtcdStoreMembers, ApiStoreMembers {
    Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The state of the Raft group.
     *
     * @param applied the last applied log index of each member that responds
     */
    record Leadership(Optional<String> leader, SortedMap<String, Long> applied) {}

    static StoreMembers open(ClusterTarget cluster, TimeoutOption timeout) throws IOException {
        Optional<EtcdEndpoints> etcd = EtcdEndpoints.find(cluster);
        return etcd.isPresent()
                ? EtcdStoreMembers.open(etcd.get(), timeout.orElse(TIMEOUT))
                : new ApiStoreMembers(cluster.client(timeout.orElse(TIMEOUT)));
    }

    /** The members that a quorum confirms, by name. */
    List<StoreMember> list() throws IOException, InterruptedException;

    /** Returns the members as they would be; empty if the server is too old to check a change. */
    Optional<List<StoreMember>> check(MemberRequest change)
            throws IOException, InterruptedException;

    /** Returns the members after the change. An addition waits for its copy of the data. */
    List<StoreMember> apply(MemberRequest change) throws IOException, InterruptedException;

    Leadership leadership() throws IOException, InterruptedException;

    /** Fails if {@link #moveLeader} would have no address for this leader. */
    default void requireAddressOf(String leader) {}

    void moveLeader(String leader, String successor) throws IOException, InterruptedException;

    @Override
    void close();

    static StoreMember require(List<StoreMember> members, String name) {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new RejectedException(
                                name
                                        + " is not a member; the members are "
                                        + members.stream().map(StoreMember::name).toList()));
    }

    static IOException outcomeUnknown(IOException cause) {
        return new IOException(
                cause.getMessage()
                        + "; whether the change was made is unknown, check with: store member list",
                cause);
    }
}

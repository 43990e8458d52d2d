package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.deploy.command.EtcdEndpoints;
import io.trireme.operations.members.MemberRequest;
import io.trireme.operations.members.StoreMember;
import io.trireme.store.etcd.MemberCallException;
import io.trireme.store.etcd.MemberCallException.Kind;
import io.trireme.store.etcd.MembersClient;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The store's members through the etcd API. */
record EtcdStoreMembers(EtcdEndpoints endpoints, MembersClient client, Duration timeout)
        implements StoreMembers {
    private static final Duration COPY_LIMIT = Duration.ofHours(12);

    /** To a server that has a quorum. Changes go to that one only, so that none is sent twice. */
    static EtcdStoreMembers open(EtcdEndpoints endpoints, Duration timeout) throws IOException {
        List<String> messages = new ArrayList<>();
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (HostPort address : endpoints.addresses().values()) {
            var client = MembersClient.open(address.socketAddress(), endpoints.tls(), timeout);
            try {
                client.list();
                return new EtcdStoreMembers(endpoints, client, timeout);
            } catch (MemberCallException e) {
                client.close();
                messages.add(e.getMessage());
                kinds.add(e.kind());
            }
        }
        throw new IOException(explain(kinds, String.join("; ", messages)));
    }

    /** Recovery loses data, so it is mentioned only when every server gave a definite result. */
    static String explain(Set<Kind> failures, String details) {
        if (failures.equals(Set.of(Kind.NO_LEADER, Kind.NOT_RUNNING))) {
            return "no running server has a quorum (%s); start the others, or if they are permanently lost, see: store recover --help"
                    .formatted(details);
        }
        if (failures.equals(Set.of(Kind.NOT_RUNNING))) {
            return "no server is running (%s)".formatted(details);
        }
        return "the state of the cluster is unknown (%s); nothing was changed. Try again, with a longer --timeout if the servers are busy"
                .formatted(details);
    }

    @Override
    public List<StoreMember> list() throws IOException {
        return convert(client.list());
    }

    @Override
    public Optional<List<StoreMember>> check(MemberRequest change) throws IOException {
        try {
            return Optional.of(send(client.dryRun(), change, timeout));
        } catch (MemberCallException e) {
            if (e.kind() == Kind.UNSUPPORTED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public List<StoreMember> apply(MemberRequest change) throws IOException {
        try {
            return send(client, change, COPY_LIMIT);
        } catch (MemberCallException e) {
            throw e.kind() == Kind.UNKNOWN ? StoreMembers.outcomeUnknown(e) : e;
        }
    }

    private List<StoreMember> send(MembersClient via, MemberRequest change, Duration copyLimit)
            throws IOException {
        return convert(
                switch (change.action()) {
                    case ADD_LEARNER, ADD_VOTER -> {
                        var members = new ArrayList<>(client.list());
                        members.add(
                                via.add(
                                        change.peer(),
                                        change.action() == MemberRequest.Verb.ADD_LEARNER,
                                        copyLimit));
                        yield members;
                    }
                    case PROMOTE -> via.promote(id(change.name()));
                    case UPDATE -> via.update(id(change.name()), change.peer());
                    case REMOVE -> via.remove(id(change.name()));
                });
    }

    /** The leader is the one that the members with the latest term report. */
    @Override
    public Leadership leadership() throws IOException {
        var names = new HashMap<Long, String>();
        client.list().forEach(one -> names.put(one.number(), one.member().id()));
        List<MembersClient.Standing> states =
                endpoints.answers((address, tls) -> {
                    try (var member = MembersClient.open(address, tls, timeout)) {
                        return member.standing();
                    }
                });
        var applied = new TreeMap<String, Long>();
        states.stream()
                .filter(one -> names.containsKey(one.number()))
                .forEach(one -> applied.put(names.get(one.number()), one.appliedIndex()));
        return new Leadership(
                states.stream()
                        .filter(one -> one.leader() != 0)
                        .max(Comparator.comparingLong(MembersClient.Standing::term))
                        .map(one -> names.get(one.leader())),
                applied);
    }

    @Override
    public void requireAddressOf(String leader) {
        if (!endpoints.addresses().containsKey(leader)) {
            throw new ConfigException(
                    leader
                            + " is the Raft leader, but etcd-members has no address for it; run this command on "
                            + leader);
        }
    }

    @Override
    public void moveLeader(String leader, String successor) throws IOException {
        HostPort address = endpoints.addresses().get(leader);
        try (var leading = MembersClient.open(address.socketAddress(), endpoints.tls(), timeout)) {
            leading.moveLeader(id(successor));
        }
    }

    private long id(String name) throws IOException {
        return Long.parseUnsignedLong(StoreMembers.require(list(), name).id().orElseThrow(), 16);
    }

    private static List<StoreMember> convert(List<MembersClient.Listed> members) {
        return members.stream()
                .map(one -> StoreMember.of(one.member(), one.number()))
                .sorted(Comparator.comparing(StoreMember::name))
                .toList();
    }

    @Override
    public void close() {
        client.close();
    }
}

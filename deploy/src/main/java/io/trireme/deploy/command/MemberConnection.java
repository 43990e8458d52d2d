package io.trireme.deploy.command;

import io.trireme.deploy.config.HostPort;
import io.trireme.store.etcd.MemberCallException;
import io.trireme.store.etcd.MemberCallException.Kind;
import io.trireme.store.etcd.MembersClient;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Finds the server that {@code store member} talks to, and explains what its failures prove. */
final class MemberConnection {
    private MemberConnection() {}

    /** To a server that has a quorum. Changes go to that one only, so that none is sent twice. */
    static MembersClient open(EtcdEndpoints endpoints, Duration timeout) throws IOException {
        List<String> messages = new ArrayList<>();
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (HostPort address : endpoints.addresses().values()) {
            var client = MembersClient.open(address.socketAddress(), endpoints.tls(), timeout);
            try {
                client.list();
                return client;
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

    /** The failure of a change, with a warning if it may have been made. */
    static IOException ofChange(MemberCallException failure) {
        return failure.kind() == Kind.UNKNOWN
                ? new IOException(
                        failure.getMessage()
                                + "; whether the change was made is unknown, check with: store member list",
                        failure)
                : failure;
    }
}

package io.trireme.server.roles;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * Which servers should lead a role: the n-th role prefers the n-th server in the order of names,
 * then the servers that no role prefers, then the others'. So with three servers and two roles a
 * role whose server dies goes to the one that leads nothing.
 *
 * @param role number of the role, from 0
 * @param roles how many there are
 */
record RolePreference(int role, int roles) {
    /** From one candidate to the next; more than a write of the Lease takes on a busy machine. */
    private static final Duration TURN = Duration.ofMillis(200);

    /** The servers, best first. */
    List<String> order(Collection<String> servers) {
        var left = new ArrayList<>(new TreeSet<>(servers));
        if (left.isEmpty()) {
            return left;
        }
        var preferredByOthers = new ArrayList<>(left.subList(0, Math.min(roles, left.size())));
        String first = left.get(role % left.size());
        preferredByOthers.remove(first);
        left.removeAll(preferredByOthers);
        left.remove(first);
        left.addFirst(first);
        left.addAll(preferredByOthers);
        return left;
    }

    /**
     * How long a server leaves the role to those before it.
     *
     * @param lastHolder who led it last and does not take it now; empty for nobody
     */
    Duration holdBack(String server, String lastHolder, Collection<String> servers) {
        var order = order(servers);
        order.remove(lastHolder);
        int before = order.indexOf(server);
        return TURN.multipliedBy(before < 0 ? order.size() : before);
    }
}

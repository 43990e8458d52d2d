package io.trireme.operations.status;

import io.trireme.api.names.IpAddress;

import java.util.List;
import java.util.Set;

/**
 * The store's quorum without one machine. The components are the fields of a JSON document. Pure.
 *
 * @param servers those on the machine
 * @param remaining the healthy voters on other machines
 */
public record QuorumLoss(
        List<String> servers, int voters, int needed, int remaining, boolean survives) {
    /**
     * @param hosts the machine's names and addresses
     */
    static QuorumLoss of(ClusterView view, Set<String> hosts) {
        var here = view.servers().stream().filter(server -> isOn(server, hosts)).toList();
        long lost = here.stream().filter(one -> one.votes() && view.isHealthy(one)).count();
        int remaining = view.healthyVoters() - (int) lost;
        return new QuorumLoss(
                here.stream().map(ServerView::name).toList(),
                view.voters(),
                view.needed(),
                remaining,
                here.isEmpty() || remaining >= view.needed());
    }

    private static boolean isOn(ServerView server, Set<String> hosts) {
        String peer = server.member().address().replaceAll(":\\d+$|[\\[\\]]", "");
        var address = IpAddress.find(peer);
        return hosts.contains(server.name())
                || hosts.contains(peer)
                || (address.isPresent()
                        && hosts.stream().map(IpAddress::find).anyMatch(address::equals));
    }
}

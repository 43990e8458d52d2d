package io.trireme.deploy.command;

import io.trireme.deploy.config.ConfigException;
import io.trireme.store.etcd.MembersClient.Listed;
import io.trireme.store.etcd.MembersClient.Standing;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Who leads a cluster's store, and who shall.
 *
 * @param leader who leads now
 * @param successor may be the leader itself; then there is nothing to do
 */
record LeaderMove(Listed leader, Listed successor) {
    /**
     * Chooses the successor: who is wanted, or else, of the voters that answered, the one that is
     * furthest in the log. One that does not answer is never chosen, since the leader takes no
     * writes while it waits for it.
     *
     * @param standings of the members that answered
     * @throws ConfigException if nobody, or nobody who may lead, can be chosen
     */
    static LeaderMove plan(
            List<Listed> members,
            Listed leader,
            List<Standing> standings,
            Optional<String> wanted) {
        if (wanted.isPresent()) {
            Listed successor = StoreMemberCommand.require(members, wanted.get());
            if (successor.member().learner()) {
                throw new ConfigException(
                        wanted.get()
                                + " is a learner, which cannot become the leader; promote it first");
            }
            return new LeaderMove(leader, successor);
        }
        List<Listed> voters =
                members.stream()
                        .filter(one -> !one.member().learner() && one.number() != leader.number())
                        .toList();
        if (voters.isEmpty()) {
            throw new ConfigException("there is no other voting member");
        }
        return standings.stream()
                .sorted(Comparator.comparingLong(Standing::appliedIndex).reversed())
                .flatMap(
                        standing ->
                                voters.stream().filter(one -> one.number() == standing.number()))
                .findFirst()
                .map(successor -> new LeaderMove(leader, successor))
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "no other member's etcd API is reachable from here; name the new"
                                                + " leader, one of "
                                                + voters.stream()
                                                        .map(one -> one.member().id())
                                                        .toList()));
    }
}

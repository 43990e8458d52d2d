package io.trireme.deploy.command.change;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.members.StoreMember;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A transfer of the store's leadership.
 *
 * @param successor may be the leader itself; then there is nothing to do
 */
record LeaderMove(String leader, String successor) {
    /**
     * Chooses the named member, or else the responding voter that is furthest in the log. A member
     * that does not respond is never chosen by default, since the leader takes no writes while it
     * waits for it.
     *
     * @param applied the last applied log index of each member that responds
     * @throws RejectedException if no voter can be chosen
     */
    static LeaderMove plan(
            List<StoreMember> members,
            String leader,
            Map<String, Long> applied,
            Optional<String> wanted) {
        if (wanted.isPresent()) {
            StoreMember member =
                    members.stream()
                            .filter(one -> one.name().equals(wanted.get()))
                            .findFirst()
                            .orElseThrow(() ->
                                    new RejectedException(
                                            wanted.get()
                                                    + " is not a member; the members are "
                                                    + members.stream()
                                                            .map(StoreMember::name)
                                                            .toList()));
            if (member.learner()) {
                throw new RejectedException(
                        wanted.get()
                                + " is a learner, which cannot become the leader; promote it first");
            }
            return new LeaderMove(leader, wanted.get());
        }
        List<String> voters =
                members.stream()
                        .filter(one -> !one.learner() && !one.name().equals(leader))
                        .map(StoreMember::name)
                        .toList();
        if (voters.isEmpty()) {
            throw new RejectedException("there is no other voting member");
        }
        return voters.stream()
                .filter(applied::containsKey)
                .max(Comparator.comparing(applied::get))
                .map(successor -> new LeaderMove(leader, successor))
                .orElseThrow(() ->
                        new RejectedException(
                                "no other member is reachable from here; name the new leader, one of "
                                        + voters));
    }
}

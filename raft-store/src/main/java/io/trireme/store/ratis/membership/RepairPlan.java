package io.trireme.store.ratis.membership;

import io.trireme.store.Members;

import java.util.List;
import java.util.Set;

/**
 * The next membership change of a server that replaces itself; pure. It adds to the rules of {@link
 * MemberChange}.
 */
sealed interface RepairPlan {
    /** The group is as this step wants it. */
    record Reached() implements RepairPlan {}

    record Change(List<Members.Member> members) implements RepairPlan {}

    /** No change is safe now, but one may be later. */
    record Wait(String reason) implements RepairPlan {}

    /** An operator must decide. */
    record Stop(String reason) implements RepairPlan {}

    /**
     * Plans the removal of a member whose server does not run.
     *
     * @param heard whether the leader has had a recent response under that name, or is still adding
     *     it
     * @param ownRemoval whether a missing member is known to have been removed by this repair
     */
    static RepairPlan leave(GroupView group, String self, boolean heard, boolean ownRemoval) {
        if (!group.quorumOf(group.voters())) {
            return noQuorum();
        }
        boolean listed = group.find(self).isPresent();
        if (!listed && !ownRemoval) {
            return removed();
        }
        if (heard || group.leader().equals(self)) {
            return new Wait("the leader is still in contact with a server named " + self);
        }
        return listed ? of(new MemberChange.Remove(self).plan(group)) : new Reached();
    }

    /** Plans the return as a learner. */
    static RepairPlan add(GroupView group, Members.Member self, boolean ownRemoval) {
        if (!group.quorumOf(group.voters())) {
            return noQuorum();
        }
        if (group.find(self.id()).isPresent()) {
            return new Reached();
        }
        if (!ownRemoval) {
            return removed();
        }
        // A silent voter is no obstacle: the learner only restores the group's former size.
        var responding = new GroupView(group.leader(), group.members(), Set.of(), group.lag());
        var learner = new Members.Member(self.id(), self.address(), self.clientUrl(), true);
        return of(new MemberChange.Add(learner).plan(responding));
    }

    /** Plans the promotion, unless the member was a learner before its repair. */
    static RepairPlan promote(GroupView group, Members.Member self) {
        if (!group.quorumOf(group.voters())) {
            return noQuorum();
        }
        if (group.find(self.id()).isEmpty()) {
            return removed();
        }
        var promotion = new MemberChange.Promote(self.id());
        return self.learner() || promotion.doneIn(group)
                ? new Reached()
                : of(promotion.plan(group));
    }

    static Wait noQuorum() {
        return new Wait("the other members have no healthy quorum");
    }

    private static Stop removed() {
        return new Stop("it is not a member, and an operator may have removed it");
    }

    private static RepairPlan of(MemberChange.Plan plan) {
        return switch (plan) {
            case MemberChange.Next(var members) -> new Change(members);
            case MemberChange.Denied(var why) -> new Wait(why.sentence());
        };
    }
}

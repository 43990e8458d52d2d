package io.trireme.deploy.command;

import io.trireme.store.Members.Member;
import io.trireme.store.etcd.MembersClient.Listed;

import java.util.List;
import java.util.Optional;

/** The members after a change, for a dry run against the first release, which cannot check one. */
final class MemberPreview {
    /** The server assigns ids, and 0 means no member in etcd's API. */
    static final long NO_ID = 0;

    private MemberPreview() {}

    static Listed added(String name, String address, boolean learner) {
        return new Listed(new Member(name, address, Optional.empty(), learner), NO_ID);
    }

    static List<Listed> promoted(List<Listed> members, Listed learner) {
        return with(members, learner, learner.member().address(), false);
    }

    static List<Listed> moved(List<Listed> members, Listed member, String address) {
        return with(members, member, address, member.member().learner());
    }

    static List<Listed> removed(List<Listed> members, Listed member) {
        return members.stream().filter(one -> !one.equals(member)).toList();
    }

    private static List<Listed> with(
            List<Listed> members, Listed old, String address, boolean learner) {
        var changed =
                new Listed(
                        new Member(old.member().id(), address, old.member().clientUrl(), learner),
                        old.number());
        return members.stream().map(one -> one.equals(old) ? changed : one).toList();
    }
}

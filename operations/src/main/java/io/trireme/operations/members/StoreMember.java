package io.trireme.operations.members;

import io.trireme.store.Members;

import java.util.Optional;

/**
 * A member of the store. The components are the fields of a JSON document.
 *
 * @param id as etcdctl prints it; empty in a dry run that no server has checked
 * @param peer its Raft address
 * @param clientUrl its etcd API, if it has one
 */
public record StoreMember(
        String name,
        Optional<String> id,
        String peer,
        Optional<String> clientUrl,
        boolean learner) {
    public static StoreMember of(Members.Member member, long id) {
        return new StoreMember(
                member.id(),
                Optional.of(Long.toHexString(id)),
                member.address(),
                member.clientUrl(),
                member.learner());
    }
}

package io.trireme.operations.members;

import java.util.Optional;

/**
 * A member of the store. The components are the fields of a JSON document.
 *
 * @param id as etcdctl prints it
 * @param peer its Raft address
 * @param clientUrl its etcd API, if it has one
 */
public record StoreMember(
        String name, String id, String peer, Optional<String> clientUrl, boolean learner) {}

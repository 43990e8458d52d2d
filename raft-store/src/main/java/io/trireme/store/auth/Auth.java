package io.trireme.store.auth;

/**
 * A store's users and roles, and writes on behalf of etcd API callers. Users and roles are part of
 * the replicated state, snapshots and backups.
 */
public interface Auth {
    /** Returns this member's local state; cheap, and works without a quorum. */
    AuthState state();

    /** Returns the state including every change acknowledged before the call; linearizable. */
    AuthState current();

    GuardedWrites as(Caller caller);
}

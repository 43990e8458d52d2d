/**
 * Cluster membership: the bootstrap check that decides whether a member with an empty data
 * directory may vote ({@link io.trireme.store.ratis.membership.Admission}), and membership changes
 * through the log ({@link io.trireme.store.ratis.membership.ReplicatedMembers}). The leader accepts
 * a change only if the membership is still the one it was planned on.
 */
package io.trireme.store.ratis.membership;

/**
 * The paths between a member and the Raft leader: forwarding and batching writes ({@link
 * io.trireme.store.ratis.leader.Proposer}, {@link io.trireme.store.ratis.leader.GroupCommit}), the
 * index that a linearizable read waits for ({@link io.trireme.store.ratis.leader.ReadIndex}), the
 * leader's messages to its followers, and failover after the leader is lost.
 */
package io.trireme.store.ratis.leader;

/**
 * The replicated store: the state core on Apache Ratis and RocksDB. Only this package and its
 * subpackages import them. {@link io.trireme.store.ratis.RatisStore} is one member. {@link
 * io.trireme.store.ratis.RestoredMember} and {@link io.trireme.store.ratis.SurvivingMember} work on
 * the files of a stopped member.
 *
 * <p>A member batches its writes into entries ({@link io.trireme.store.ratis.leader.Proposer}) and
 * sends them to the leader ({@link io.trireme.store.ratis.leader.LeaderChannel}). Ratis orders and
 * persists them, and its updater thread applies them in order to RocksDB ({@link
 * io.trireme.store.ratis.statemachine.StoreStateMachine}). The Raft log is the write-ahead log:
 * RocksDB's is disabled, and each entry is written together with its index, so a restart resumes
 * from there. {@link io.trireme.store.ratis.statemachine.BackgroundWork} creates checkpoints and
 * deletes compacted rows.
 *
 * <p>A rejected command is an outcome. Any other error while applying is fatal and stops the
 * member. Calls block and are meant for virtual threads.
 */
package io.trireme.store.ratis;

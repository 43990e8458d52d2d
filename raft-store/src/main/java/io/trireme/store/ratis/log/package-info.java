/**
 * The Raft log. {@link io.trireme.store.ratis.log.StoreLog} is what Ratis calls, {@link
 * io.trireme.store.ratis.log.LogWriter} puts its changes on the disk, and {@link
 * io.trireme.store.ratis.log.LogRecovery} reads what a stop or a crash has left.
 */
package io.trireme.store.ratis.log;

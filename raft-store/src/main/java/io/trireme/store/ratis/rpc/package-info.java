/**
 * Runs Ratis' server on this store's transport: its settings ({@link
 * io.trireme.store.ratis.rpc.RaftSettings}), log replication from the leader ({@link
 * io.trireme.store.ratis.rpc.StoreLogAppender}), and the handlers for peers' calls ({@link
 * io.trireme.store.ratis.rpc.ServedCalls}). Ratis itself implements elections, commits and
 * membership changes.
 */
package io.trireme.store.ratis.rpc;

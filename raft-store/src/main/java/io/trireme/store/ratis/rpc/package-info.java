/**
 * Ratis' server on this store's transport: its settings ({@link
 * io.trireme.store.ratis.rpc.RaftSettings}), what a leader sends ({@link
 * io.trireme.store.ratis.rpc.StoreLogAppender}), and who answers other members ({@link
 * io.trireme.store.ratis.rpc.ServedCalls}). Elections, the log, commits and changes of members are
 * Ratis' own.
 */
package io.trireme.store.ratis.rpc;

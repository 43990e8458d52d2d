/**
 * Models of the libraries below the store: Ratis' server, RocksDB and the sockets. All of the store
 * above them is real, with its start checks, self-repair, membership changes and history checks,
 * and reads the log in Ratis' own format.
 *
 * <p>Not simulated are TLS, the health monitor, early elections, the purge of the log, and the
 * store's log appender and snapshot transfer.
 */
package io.trireme.deploy.life.raft;

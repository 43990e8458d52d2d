/**
 * A member's rows in RocksDB ({@link io.trireme.store.ratis.rows.RocksRows}), and the writing of
 * log entries to them. One thread writes. Any thread may read a view, which is a consistent
 * snapshot.
 */
package io.trireme.store.ratis.rows;

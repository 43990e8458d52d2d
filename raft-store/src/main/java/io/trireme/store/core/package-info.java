/**
 * The replicated state machine: applies log entries to a member's rows.
 *
 * <p>Pure: no threads, clock, randomness or I/O. The same rows and entry produce the same changes,
 * outcomes and events on every member and on every replay. Rows are read through {@link
 * io.trireme.store.core.RowView}, so the same code runs on RocksDB and in memory. The caller is
 * responsible for the order of entries, for all waiting, and for writing the changes atomically,
 * even when they come in {@linkplain io.trireme.store.core.StateTransition.Parts parts}.
 *
 * <p>Invariants: the live version of a key is only in the table of live keys. An older version
 * stays in the history until the revision that replaced it is at or below the compact revision.
 * Each change of a key has one event row, kept from the compact revision on.
 */
package io.trireme.store.core;

/**
 * A linearizability checker for histories of single-key operations. Pure: no clock, thread or I/O.
 *
 * <p>A history is linearizable if the history of each key is (locality, Herlihy and Wing 1990). So
 * each key is searched separately, with the algorithm of Wing and Gong (1993) and the memoization
 * of Lowe (2017). The checker ignores the store's revisions, on which {@code
 * io.trireme.chaos.revisions} relies, so it also finds faults that wrong revisions would hide.
 */
package io.trireme.chaos.linear;

/**
 * Checks that a history of the etcd API is strictly serializable. Pure: no clock, thread or I/O.
 *
 * <p>The store's revisions propose the serial order, so the check verifies one order and needs no
 * search. Wrong revisions make it fail.
 *
 * <ol>
 *   <li>{@code RevisionLog} merges all watches into the state at each revision, and {@code
 *       WatchPromises} checks each watch against it.
 *   <li>{@code KeyModel} runs each acknowledged request on the state that its header names. The
 *       response and the changes must be equal.
 *   <li>Every other change needs a cause of its own: the end of a lease ({@code LeaseHistory}), or
 *       a call with an unknown outcome ({@code UnknownWrites}).
 *   <li>{@code RevisionOrder} checks that the order agrees with real time.
 * </ol>
 *
 * <p>An error has no revision. {@code LeaseHistory} and {@code CompactionHistory} check that each
 * one was possible at some time during its call. Revisions that change none of the watched keys are
 * the control plane's own.
 */
package io.trireme.chaostests.revisions;

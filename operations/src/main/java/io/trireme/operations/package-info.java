/**
 * Rolling operations: a {@link io.trireme.operations.Plan} in the store, run one task at a time.
 * Each kind of operation supplies a plan and its actions.
 *
 * <ul>
 *   <li>Every change of the progress is conditional on the version that was read, so any server may
 *       make it. The Raft leader also runs the cluster's tasks and measures the timeouts.
 *   <li>Each claim of a task makes a new fencing token. Reports and API writes of an older claim
 *       are rejected.
 *   <li>A task that stops a server can be claimed only while the others can carry the cluster.
 *   <li>Actions may be repeated, and an undo may follow an action that did only part of its work.
 *   <li>A plan is stored in plaintext and shown to readers of the status, so it holds no secret.
 *   <li>A restored cluster ignores the operation in its backup.
 * </ul>
 */
package io.trireme.operations;

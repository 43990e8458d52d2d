/**
 * The servers' part of backing up, restoring and moving local volumes. Start at {@link VolumeTask}.
 *
 * <ul>
 *   <li>A volume has at most one active task. Its record in the store is all that a step knows, so
 *       any step can be repeated by another server.
 *   <li>A copy counts once a server has recorded it in the bucket. Nothing that a node writes
 *       decides what is deleted.
 *   <li>A node reaches a repository only during a task of its own that names it.
 *   <li>A cluster changes only the directory of its own archive, and reads those of all others.
 *   <li>No node mounts a volume while its data or its node changes, so undoing a task loses
 *       nothing.
 * </ul>
 */
package io.trireme.protection.volume;

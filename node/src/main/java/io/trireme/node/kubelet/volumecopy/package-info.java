/**
 * The node's part of backing up, restoring and moving local volumes. The servers decide each step
 * ({@link VolumeWork}), and the node reports its result.
 *
 * <ul>
 *   <li>Every step can be repeated. All that is unfinished lies in a work directory, which is
 *       removed once the servers no longer name its task.
 *   <li>New data takes a volume's place by one rename, and only after it is complete and durable.
 *   <li>No program reads a volume in a way that follows the links in it.
 * </ul>
 */
package io.trireme.node.kubelet.volumecopy;

/**
 * Cluster settings: {@code trireme config}, from the operator's files to each server's copy.
 *
 * <ul>
 *   <li>The store has the settings, and each server a copy that it alone writes. A change is a
 *       trial in that copy until all servers run with it; only then is it committed.
 *   <li>The content of files is sealed in the store and in the copy, and is in no plan or log.
 *   <li>No change edits a server's configuration file.
 * </ul>
 *
 * <p>The thread {@code settings} follows the store. Tasks run on the operations' thread.
 */
package io.trireme.operations.settings;

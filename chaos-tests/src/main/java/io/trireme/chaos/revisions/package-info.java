/**
 * Checks of the store's revision guarantees against the responses that clients and watchers
 * received. Pure: no clock, thread or I/O.
 *
 * <p>{@code RevisionLog} merges all observations of each revision, which must not contradict each
 * other. {@code WatchPromises} checks each watcher against it, and {@code RevisionOrder} each
 * response, across keys. Together with real-time order this shows strict serializability, provided
 * that the revisions are correct. {@code io.trireme.chaos.linear} checks without them.
 */
package io.trireme.chaos.revisions;

/**
 * The watch cache: the stored objects of every resource, kept current by one store watch and shared
 * by all readers and watchers on this server.
 *
 * <p>The thread of {@link io.trireme.apiserver.registry.cache.CacheFeed} updates all caches in
 * revision order. It advances its progress only after every cache holds the changes, so a snapshot
 * taken after seeing progress R includes everything up to R. Each cache keeps its events in a
 * bounded ring. A watcher is a position in that ring and has no queue; if the ring overtakes it,
 * its watch ends with an error. The cache sees an object only as a name, labels, selectable fields
 * and a body. Large bodies stay in the store; {@link
 * io.trireme.apiserver.registry.cache.CacheMemory} holds the budgets.
 */
package io.trireme.apiserver.registry.cache;

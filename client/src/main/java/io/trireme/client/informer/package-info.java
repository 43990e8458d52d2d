/**
 * Informers: local caches of collections, kept current by watches. Changes flow from {@code
 * Reflector} (list and watch) through {@code DeltaQueue} (one change per object) and {@code
 * Indexer} to the handlers. Each informer has two virtual threads: one watches the server, the
 * other updates the cache and calls the handlers.
 *
 * <p>Invariants: a cache never goes back in revision and is never ahead of the server. Apart from a
 * delay, it holds exactly the objects that the server holds.
 */
package io.trireme.client.informer;

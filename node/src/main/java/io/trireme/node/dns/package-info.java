/**
 * The cluster DNS: the Kubernetes DNS specification, answered from the informer caches, and a
 * caching forwarder for all other names.
 *
 * <p>All sockets, the cache and the forwarder belong to one event loop, so they need no locks. One
 * virtual thread does the blocking work: it runs {@code ip} and {@code nft} and reads resolv.conf.
 *
 * <p>The sockets are bound only while the informers are synced. The kernel takes an unbound port as
 * the sign to pass queries to other nodes; see {@code FailoverRules}.
 *
 * <p>A name is text with a final dot. A byte that is not printable ASCII, and a dot or backslash
 * inside a label, is written {@code \DDD}, so every name passes through unchanged.
 */
package io.trireme.node.dns;

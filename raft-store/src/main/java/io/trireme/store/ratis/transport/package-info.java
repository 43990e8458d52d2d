/**
 * Calls between members, over mutual TLS (decision 0025).
 *
 * <p>A connection carries one call at a time, and a member has as many to another as calls are
 * under way. So nothing queues behind a large or a slow call, one that is given up fails no other,
 * and whoever sends a short message finds the socket's buffer empty and writes it without handing
 * it to another thread.
 *
 * <p>Each end of a connection has a platform thread that reads. It is never interrupted, and never
 * stands in line behind the virtual threads of clients' requests.
 *
 * <p>Nothing is repeated here: a call that failed may have been carried out.
 */
package io.trireme.store.ratis.transport;

/**
 * RPC between members, over mutual TLS (docs/decisions/raft-log.md).
 *
 * <p>A connection carries one call at a time, and a member opens one connection per concurrent
 * call. So no call queues behind a large or slow one, and a cancelled call does not affect others.
 * A short message finds the socket buffer empty and is written on the caller's thread.
 *
 * <p>Each end of a connection has a platform thread that reads. It is never interrupted, and it
 * never queues behind the virtual threads of client requests.
 *
 * <p>This package does not retry: a failed call may have been executed.
 */
package io.trireme.store.ratis.transport;

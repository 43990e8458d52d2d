/**
 * The etcd v3 gRPC API on top of a {@link io.trireme.store.Store}.
 *
 * <p>Each service is one class that translates requests into store calls and outcomes into
 * responses; decisions are left to the store. Requests that etcd rejects are rejected with etcd's
 * messages and codes ({@link io.trireme.store.etcd.EtcdErrors}). Unsupported calls return {@code
 * UNIMPLEMENTED}.
 *
 * <p>{@link io.trireme.store.etcd.Credentials} identify the caller. {@link
 * io.trireme.store.etcd.Access} authorizes calls, and the store authorizes writes. Passwords and
 * tokens never leave this package.
 *
 * <p>Each call blocks its own virtual thread; {@link io.trireme.store.etcd.KvCallDispatch} names
 * what runs on the event loop. Each watch has a virtual thread that exits with its stream. Nothing
 * is sent to a client that is not reading.
 *
 * <p>{@link io.trireme.store.etcd.JsonGateway} is a second transport for the same services and
 * interceptors. It has no rights and no checks of its own.
 *
 * <p>Visible differences from etcd: renewing a lease needs a quorum; a large batch of changes
 * arrives as several responses, each with whole revisions; a snapshot is a backup in Trireme's
 * format, not an etcd database.
 *
 * <p>Locks and elections ({@link io.trireme.store.etcd.EtcdMutexes}) use ordinary keys. A waiting
 * call has one watch and no extra thread.
 *
 * <p>Only this package imports gRPC and the generated messages in {@code
 * io.trireme.store.etcd.wire}.
 */
package io.trireme.store.etcd;

/**
 * Types shared by the whole API server: requests, replies, users and request attributes.
 *
 * <p>All types except {@link io.trireme.apiserver.BodySink}, {@link
 * io.trireme.apiserver.RequestStream} and {@link io.trireme.apiserver.UpgradedConnection} are
 * immutable. {@code serving.http} handles the wire, {@code apiserver.chain} authenticates and
 * authorizes, and {@code apiserver.registry} serves resources. This package does not depend on
 * sockets or the store.
 */
package io.trireme.apiserver;

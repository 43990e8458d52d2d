/**
 * The store's interface: a replicated, ordered, multi-version map from bytes to bytes.
 *
 * <p>Every transaction that changes something gets the next {@link io.trireme.store.Revision}. Keys
 * keep their history back to the compact revision. Reads are linearizable on every member unless
 * the caller asks otherwise. Watches are ordered, unique, reliable, atomic, resumable and
 * bookmarkable, as defined by etcd's API guarantees.
 *
 * <p>Expected outcomes (a failed compare, a compacted revision) are values. Failures are {@link
 * io.trireme.store.StoreException}s, which report whether the request may have been applied. All
 * calls block and are meant for virtual threads. This package does not depend on Kubernetes.
 */
package io.trireme.store;

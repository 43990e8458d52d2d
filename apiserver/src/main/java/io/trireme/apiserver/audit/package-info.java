/**
 * Auditing with {@code audit.k8s.io/v1} policies and events.
 *
 * <p>A request's thread only matches the policy and queues references to what it already has. Each
 * backend has a queue that is bounded by bytes, and one thread that encodes and writes events in
 * batches. A full queue drops events, so no request ever waits for a backend.
 */
package io.trireme.apiserver.audit;

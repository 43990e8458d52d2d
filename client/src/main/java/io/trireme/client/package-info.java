/**
 * A Kubernetes API client: calls, typed resources, lists, watches and fences. All types are
 * immutable or thread-safe. Calls block the caller and are interruptible. This package never
 * retries; {@code informer} and {@code queue} do. The network transport is in {@code http}.
 */
package io.trireme.client;

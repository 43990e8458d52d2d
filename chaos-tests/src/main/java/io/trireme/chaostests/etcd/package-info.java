/**
 * Clients of the etcd API that record their requests and responses, and the checks of those
 * records.
 *
 * <p>They use jetcd's gRPC stubs but not its client, which retries transactions with an unknown
 * outcome. Here each call is sent once and its outcome is recorded unchanged. Each client and
 * watcher has its own virtual thread; all share {@code Notes}.
 */
package io.trireme.chaostests.etcd;

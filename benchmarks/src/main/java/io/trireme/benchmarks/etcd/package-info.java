/**
 * An etcd API client that treats Trireme and etcd alike, and the outage benchmark, which kills the
 * leader of either store. Responses arrive on gRPC's two event loops, which send the next call and
 * never block.
 */
package io.trireme.benchmarks.etcd;

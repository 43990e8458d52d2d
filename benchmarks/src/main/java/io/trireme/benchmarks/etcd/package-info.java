/**
 * Trireme's store compared with etcd, through one etcd API client that treats both alike. Each run
 * starts three new member processes, measures, and stops them before the next run, so only one
 * system runs at a time. {@code InstallTimes} keeps both running, and loads one at a time.
 *
 * <p>The load is a closed loop: each logical client has one call in flight. Responses arrive on
 * gRPC's two event loops, which send the next call and never block.
 */
package io.trireme.benchmarks.etcd;

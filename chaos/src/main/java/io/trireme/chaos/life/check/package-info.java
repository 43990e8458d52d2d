/**
 * The invariants that hold whatever has happened to a cluster, checked over plain observations. The
 * package has no process, clock or thread. It judges lives on real processes and in memory alike.
 */
package io.trireme.chaos.life.check;

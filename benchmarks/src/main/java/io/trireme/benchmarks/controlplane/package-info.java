/**
 * Trireme and stock Kubernetes as interchangeable systems under test: three API servers on three
 * store members, all on loopback, with TLS and fsync. One thread uses each.
 */
package io.trireme.benchmarks.controlplane;

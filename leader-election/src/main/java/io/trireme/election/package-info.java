/**
 * Leader election on a {@code coordination.k8s.io/v1} Lease, following client-go's rules. {@code
 * LeaseElection} is the pure state machine; {@code LeaderElector} adds the clock, the API calls and
 * the threads.
 *
 * <p>Invariants: each term has its own holder identity, so the API server's fence distinguishes
 * terms even of one process. {@code stopped} is called at most {@code renewDeadline} after the last
 * renewal was sent, while other candidates wait for the longer {@code leaseDuration}. If a process
 * is paused for longer than that, the fence rejects its later writes.
 */
package io.trireme.election;

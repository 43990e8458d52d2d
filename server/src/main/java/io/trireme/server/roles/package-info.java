/**
 * The two leader-elected components of a server: the controller manager and the scheduler. Each has
 * its own election. This package tracks the other servers, so that a dead or silent leader is
 * replaced before its Lease expires (docs/decisions/leader-election.md) and the two leaders run on
 * different servers. {@code RolePreference} and {@code SilenceDetector} are pure. {@code
 * OtherServers} and {@code SilenceWatch} run on the elector's virtual threads, and {@code
 * LeaderRebalancer} has its own.
 */
package io.trireme.server.roles;

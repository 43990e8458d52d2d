/**
 * The two elected roles of a server, controller manager and scheduler. Each is a candidate of its
 * own election; this package knows the other servers, so that a dead leader is replaced at once and
 * the roles lie on different servers (decision 0018). {@code RolePreference} is pure; {@code
 * OtherServers} opens one connection to each leader, {@code LeaderRebalancer} has a virtual thread.
 */
package io.trireme.deploy.roles;

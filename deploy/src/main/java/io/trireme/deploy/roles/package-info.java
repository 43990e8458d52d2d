/**
 * The two leader-elected components of a server: the controller manager and the scheduler. Each has
 * its own election. This package tracks the other servers, so that a dead leader is replaced
 * immediately and the two leaders run on different servers (decision 0018). {@code RolePreference}
 * is pure, {@code OtherServers} opens one connection to each leader, and {@code LeaderRebalancer}
 * has a virtual thread.
 */
package io.trireme.deploy.roles;

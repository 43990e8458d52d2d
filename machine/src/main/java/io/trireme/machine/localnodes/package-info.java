/**
 * Real nodes for a local cluster: {@code up --runtime containerd}. The servers share one network
 * namespace, whose bridge connects them to the nodes. Each node has its own network, mount, UTS,
 * IPC, PID and cgroup namespaces, with an init, a containerd and an agent.
 *
 * <p>Invariants: no namespace has a name or a mount on the host, so each disappears with its last
 * process. No process does anything before it is in the cluster's cgroup and has a pid file. Every
 * step of {@code up} checks the present state, so a killed {@code up} can be repeated. Network
 * commands run only through {@code Namespaces}, which rejects the caller's own network namespace.
 *
 * <p>Everything runs on the command's thread, under the cluster's lock, except {@code PortRelay}.
 */
package io.trireme.machine.localnodes;

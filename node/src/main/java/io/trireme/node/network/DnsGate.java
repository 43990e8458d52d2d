package io.trireme.node.network;

import java.net.InetAddress;
import java.time.Duration;

/** The cluster DNS's link to the enforcement of NetworkPolicies. Any thread may call it. */
public interface DnsGate {
    /** The gate of a node that enforces no policies. */
    DnsGate OPEN =
            new DnsGate() {
                @Override
                public boolean awaitPolicies(Duration limit) {
                    return true;
                }

                @Override
                public boolean mayResolveOutsideNames(InetAddress client) {
                    return true;
                }
            };

    /** Returns whether {@link #mayResolveOutsideNames} knows the policies. */
    boolean awaitPolicies(Duration limit) throws InterruptedException;

    /** Whether a client's queries may leave the cluster. It does not block. */
    boolean mayResolveOutsideNames(InetAddress client);
}

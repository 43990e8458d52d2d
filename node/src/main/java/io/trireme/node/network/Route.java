package io.trireme.node.network;

import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.Optional;

/**
 * A kernel route of the pod network.
 *
 * @param source the address from which the node's own connections come
 */
record Route(
        int table,
        IpPrefix destination,
        Optional<InetAddress> gateway,
        String device,
        Optional<InetAddress> source) {
    static final int MAIN_TABLE = 254;

    /** The table that is consulted first for packets from this node's pods. */
    static final int POD_TABLE = 116;
}

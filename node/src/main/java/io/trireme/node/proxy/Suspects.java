package io.trireme.node.proxy;

import java.net.InetAddress;
import java.util.Set;

/** The endpoints that should get no new traffic: those on some nodes, and at some addresses. */
record Suspects(Set<String> nodes, Set<InetAddress> addresses) {
    static final Suspects NONE = new Suspects(Set.of(), Set.of());
}

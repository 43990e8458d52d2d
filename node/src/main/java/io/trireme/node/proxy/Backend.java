package io.trireme.node.proxy;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;

/** The address and port of an endpoint. */
record Backend(InetAddress address, int port) implements Comparable<Backend> {
    @Override
    public int compareTo(Backend other) {
        int order = Arrays.compareUnsigned(address.getAddress(), other.address.getAddress());
        return order != 0 ? order : Integer.compare(port, other.port);
    }

    @Override
    public String toString() {
        String host = address.getHostAddress();
        return (address instanceof Inet6Address ? "[" + host + "]" : host) + ":" + port;
    }
}

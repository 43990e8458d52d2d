package io.trireme.node.proxy;

import io.trireme.node.linux.IpFamily;

import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;

/**
 * A destination at which clients reach a Service.
 *
 * @param address empty for a node port, which is served at every address of the node
 */
record Frontend(IpFamily family, Optional<InetAddress> address, Protocol protocol, int port) {
    enum Protocol {
        TCP,
        UDP,
        SCTP;

        String nftName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Frontend of(InetAddress address, Protocol protocol, int port) {
        return new Frontend(IpFamily.of(address), Optional.of(address), protocol, port);
    }

    static Frontend nodePort(IpFamily family, Protocol protocol, int port) {
        return new Frontend(family, Optional.empty(), protocol, port);
    }

    boolean isNodePort() {
        return address.isEmpty();
    }

    @Override
    public String toString() {
        return address.map(InetAddress::getHostAddress).orElse("node")
                + " port "
                + port
                + "/"
                + protocol;
    }
}

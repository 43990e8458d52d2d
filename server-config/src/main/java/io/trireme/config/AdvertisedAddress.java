package io.trireme.config;

import io.trireme.api.names.IpAddress;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.StandardProtocolFamily;
import java.util.Optional;
import java.util.function.Supplier;

/** Which address of a server the endpoints of the Service {@code kubernetes} tell. */
public final class AdvertisedAddress {
    private AdvertisedAddress() {}

    /**
     * The address to tell. None for a loopback address, which means another machine to everyone who
     * reads it. A server that listens everywhere is reached where the machine is, as with
     * Kubernetes' {@code --advertise-address}.
     *
     * @param advertise the configured address; its host has been resolved
     * @param family that of the Service's own address, which its endpoints must have, too
     * @param machine the machine's address of that family, asked for only then; empty if it has
     *     none
     * @throws ConfigException an address that cannot be an endpoint
     */
    public static Optional<String> of(
            HostPort advertise,
            StandardProtocolFamily family,
            Supplier<Optional<InetAddress>> machine) {
        InetAddress address = advertise.socketAddress().getAddress();
        if (address.isLoopbackAddress()) {
            return Optional.empty();
        }
        if (address.isAnyLocalAddress()) {
            return machine.get().map(AdvertisedAddress::text);
        }
        boolean v4 = family == StandardProtocolFamily.INET;
        if (address instanceof Inet4Address != v4) {
            throw refused(advertise, (v4 ? "IPv4" : "IPv6") + ", as the first service-cidr is");
        }
        if (address.isLinkLocalAddress() || address.isMulticastAddress()) {
            throw refused(advertise, "reachable from other networks");
        }
        return Optional.of(text(address));
    }

    /** As Kubernetes writes it, without the interface that Java names behind some of IPv6. */
    private static String text(InetAddress address) {
        String text = address.getHostAddress();
        int zone = text.indexOf('%');
        return IpAddress.find(zone < 0 ? text : text.substring(0, zone)).orElseThrow().canonical();
    }

    private static ConfigException refused(HostPort advertise, String wanted) {
        return new ConfigException(
                "api-advertise (or api-bind, if that is left out) is "
                        + advertise
                        + ", but must be "
                        + wanted);
    }
}

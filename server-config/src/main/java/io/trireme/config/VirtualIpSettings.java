package io.trireme.config;

import io.trireme.api.names.IpAddress;
import io.trireme.controllers.NetworkConfig;

import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that give the API one address for all servers.
 *
 * @param ip the address that one ready server holds; empty for none
 * @param loadBalanced whether the operator has declared a load balancer, which no server can see
 */
public record VirtualIpSettings(Optional<IpAddress> ip, boolean loadBalanced) {
    public static final String KEY = "api-virtual-ip";
    public static final String LOAD_BALANCED = "api-load-balanced";

    static VirtualIpSettings load(Settings settings) {
        return new VirtualIpSettings(
                settings.findText(KEY).map(VirtualIpSettings::parse), settings.flag(LOAD_BALANCED));
    }

    private static IpAddress parse(String text) {
        return IpAddress.findStrict(text)
                .filter(IpAddress::isGlobalUnicast)
                .orElseThrow(() ->
                        new ConfigException(
                                KEY
                                        + " is \""
                                        + text
                                        + "\", but must be an IP address of the servers' subnet, without a port or prefix length"));
    }

    /** In canonical form. */
    public Optional<String> findText() {
        return ip.map(IpAddress::canonical);
    }

    public Optional<InetAddress> address() {
        return findText().map(InetAddress::ofLiteral);
    }

    /**
     * @param servers the servers' own addresses
     */
    void requireUsable(HostPort apiBind, Stream<HostPort> servers, NetworkConfig network) {
        if (ip.isEmpty()) {
            return;
        }
        String text = findText().orElseThrow();
        if (servers.flatMap(server -> IpAddress.find(server.host()).stream())
                .anyMatch(own -> own.canonical().equals(text))) {
            throw new ConfigException(
                    KEY + " " + text + " is a server's own address; choose an unused one");
        }
        if (network.loadBalancerPool().filter(pool -> pool.holds(text)).isPresent()) {
            throw new ConfigException(KEY + " " + text + " must be outside load-balancer-pool");
        }
        if (!apiBind.isEverywhere() || !(ip.get().isV4() || apiBind.host().contains(":"))) {
            throw new ConfigException(
                    "with %s %s, api-bind must be %s"
                            .formatted(
                                    KEY,
                                    text,
                                    new HostPort(
                                            ip.get().isV4() ? "0.0.0.0" : "::", apiBind.port())));
        }
    }
}

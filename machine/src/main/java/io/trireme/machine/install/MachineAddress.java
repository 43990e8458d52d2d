package io.trireme.machine.install;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.config.ConfigException;
import io.trireme.config.DefaultRoute;
import io.trireme.config.admin.RejectedException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.util.List;
import java.util.Optional;

/** The address at which other machines reach this one. */
public final class MachineAddress {
    private MachineAddress() {}

    /**
     * The given address or the default route's, in canonical form.
     *
     * @throws RejectedException if there is none
     * @throws ConfigException if other machines could not use it
     */
    public static String choose(Optional<String> given) throws IOException {
        String text =
                given.or(() ->
                                DefaultRoute.address(StandardProtocolFamily.INET)
                                        .or(() ->
                                                DefaultRoute.address(StandardProtocolFamily.INET6))
                                        .map(found -> found.getHostAddress().split("%", 2)[0]))
                        .orElseThrow(() ->
                                new RejectedException(
                                        "this machine has no default route; pass its address with --address"));
        String address =
                IpAddress.findStrict(text)
                        .filter(IpAddress::isGlobalUnicast)
                        .orElseThrow(() ->
                                new ConfigException(
                                        "--address \""
                                                + text
                                                + "\" must be an IP address that other machines can reach"))
                        .canonical();
        if (NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)) == null) {
            throw new ConfigException(
                    "--address "
                            + text
                            + " is not an address of this machine; for a public or a load balancer's address, use --tls-san");
        }
        return address;
    }

    /** The first of these hosts that is an IP address of this machine. */
    public static Optional<String> findOwn(List<String> hosts) throws IOException {
        for (String host : hosts) {
            if (IpAddress.findStrict(host).isPresent()
                    && NetworkInterface.getByInetAddress(InetAddress.ofLiteral(host)) != null) {
                return Optional.of(host);
            }
        }
        return Optional.empty();
    }

    /** The subnet of one of this machine's addresses. */
    static IpRange subnet(IpAddress address) throws IOException {
        var own = InetAddress.ofLiteral(address.canonical());
        int length =
                NetworkInterface.getByInetAddress(own).getInterfaceAddresses().stream()
                        .filter(one -> one.getAddress().equals(own))
                        .mapToInt(InterfaceAddress::getNetworkPrefixLength)
                        .min()
                        .orElse(address.width());
        return new IpRange(address, length, false).masked();
    }
}

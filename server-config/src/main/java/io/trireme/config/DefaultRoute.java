package io.trireme.config;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where a Linux machine's packets leave it for networks that it does not know. */
public final class DefaultRoute {
    private static final Path ROUTES = Path.of("/proc/net/route");
    private static final Path ROUTES_V6 = Path.of("/proc/net/ipv6_route");
    private static final Path ADDRESSES_V6 = Path.of("/proc/net/if_inet6");
    private static final String ANY = "00000000";
    private static final String ANY_V6 = "0".repeat(32);
    private static final int UP = 1;
    private static final int REJECT = 0x200;

    /** IFA_F_TEMPORARY, IFA_F_DADFAILED and IFA_F_DEPRECATED. */
    private static final int UNSTABLE = 0x01 | 0x08 | 0x20;

    private DefaultRoute() {}

    /** One that leads everywhere, or nowhere at all. */
    private record Route(String device, long flags, long metric) {
        boolean leads() {
            return (flags & (UP | REJECT)) == UP;
        }
    }

    /**
     * The primary address, of a family, of the default route's interface; empty on a machine
     * without one.
     */
    public static Optional<InetAddress> address(StandardProtocolFamily family) {
        boolean v4 = family == StandardProtocolFamily.INET;
        try {
            var table = Files.readAllLines(v4 ? ROUTES : ROUTES_V6);
            var device = v4 ? device(table) : deviceV6(table);
            var card = device.isEmpty() ? null : NetworkInterface.getByName(device.get());
            if (card == null) {
                return Optional.empty();
            }
            Set<String> unstable = v4 ? Set.of() : unstableAddressesV6();
            Class<?> type = v4 ? Inet4Address.class : Inet6Address.class;
            // The JDK lists IPv4 addresses newest first. IPv6 has no primary address, and is listed
            // in an order that changes with each boot, so take the lowest.
            return card.getInterfaceAddresses().reversed().stream()
                    .filter(own -> type.isInstance(own.getAddress()))
                    .filter(own -> !own.getAddress().isLinkLocalAddress())
                    .min(
                            Comparator.comparing(
                                            (InterfaceAddress own) -> unstable.contains(hex(own)))
                                    // A virtual IP has no subnet, and is not this machine's for
                                    // good.
                                    .thenComparing(DefaultRoute::hasNoSubnet)
                                    .thenComparing(own -> v4 ? "" : hex(own)))
                    .map(InterfaceAddress::getAddress);
        } catch (IOException _) {
            // Not Linux, or not ours to read: then the machine's address is not known.
            return Optional.empty();
        }
    }

    /**
     * The interface of the preferred default route.
     *
     * @param table the lines of {@code /proc/net/route}, its heading first
     */
    static Optional<String> device(List<String> table) {
        return preferred(
                columns(table.stream().skip(1))
                        .filter(line -> line[1].equals(ANY) && line[7].equals(ANY))
                        .map(line ->
                                new Route(
                                        line[0],
                                        Long.parseLong(line[3], 16),
                                        Long.parseLong(line[6]))));
    }

    /**
     * As {@link #device}, of IPv6.
     *
     * @param table the lines of {@code /proc/net/ipv6_route}, which has no heading
     */
    static Optional<String> deviceV6(List<String> table) {
        return preferred(
                columns(table.stream())
                        .filter(line -> line[0].equals(ANY_V6) && line[1].equals("00"))
                        .map(line ->
                                new Route(
                                        line[9],
                                        Long.parseLong(line[8], 16),
                                        Long.parseLong(line[5], 16))));
    }

    /** In hexadecimal. */
    private static Set<String> unstableAddressesV6() throws IOException {
        return Files.readAllLines(ADDRESSES_V6).stream()
                .map(line -> line.split("\\s+", -1))
                .filter(line -> (Integer.parseInt(line[4], 16) & UNSTABLE) != 0)
                .map(line -> line[0])
                .collect(Collectors.toSet());
    }

    private static String hex(InterfaceAddress own) {
        return HexFormat.of().formatHex(own.getAddress().getAddress());
    }

    private static boolean hasNoSubnet(InterfaceAddress own) {
        return own.getNetworkPrefixLength() == own.getAddress().getAddress().length * 8;
    }

    private static Stream<String[]> columns(Stream<String> lines) {
        return lines.map(line -> line.trim().split("\\s+")).filter(line -> line.length >= 10);
    }

    private static Optional<String> preferred(Stream<Route> routes) {
        return routes.filter(Route::leads)
                .min(Comparator.comparingLong(Route::metric))
                .map(Route::device);
    }
}

package io.trireme.node.linux;

import io.trireme.api.io.IpLiteral;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;

/**
 * An {@link IpRange} of the JDK's addresses. Text from the API is parsed into addresses and ranges
 * before it goes into a command, so it cannot carry syntax.
 *
 * @param network has its host bits cleared
 */
public record IpPrefix(InetAddress network, int length) implements Comparable<IpPrefix> {
    public IpPrefix {
        IpAddress address = IpLiteral.fromInet(network);
        if (length < 0 || length > address.width()) {
            throw new IllegalArgumentException("invalid prefix length " + length);
        }
        network = IpLiteral.toInet(new IpRange(address, length, false).masked().address());
    }

    /** The range of one address. */
    public static IpPrefix of(InetAddress address) {
        return new IpPrefix(address, address.getAddress().length * 8);
    }

    /** Empty if the text is null or no CIDR. Host bits are ignored. */
    public static Optional<IpPrefix> parse(String text) {
        return Optional.ofNullable(text)
                .map(String::strip)
                .flatMap(IpRange::find)
                .filter(range -> !range.address().isMapped())
                .map(range -> new IpPrefix(IpLiteral.toInet(range.address()), range.length()));
    }

    /** Empty if the text is null or no IP address. Never resolves a name. */
    public static Optional<InetAddress> parseAddress(String text) {
        return Optional.ofNullable(text).flatMap(IpAddress::find).map(IpLiteral::toInet);
    }

    public IpFamily family() {
        return IpFamily.of(network);
    }

    public boolean contains(InetAddress address) {
        return range().holds(IpLiteral.fromInet(address));
    }

    public boolean overlaps(IpPrefix other) {
        return contains(other.network) || other.contains(network);
    }

    /** The address after the network address. */
    public InetAddress firstHost() {
        IpAddress first = IpLiteral.fromInet(network);
        return IpLiteral.toInet(new IpAddress(first.value().setBit(0), first.width(), false));
    }

    /** Orders by family, then by network address, then by length. */
    @Override
    public int compareTo(IpPrefix other) {
        int order = family().compareTo(other.family());
        if (order == 0) {
            order = Arrays.compareUnsigned(network.getAddress(), other.network.getAddress());
        }
        return order != 0 ? order : Integer.compare(length, other.length);
    }

    @Override
    public String toString() {
        return network.getHostAddress() + "/" + length;
    }

    private IpRange range() {
        return new IpRange(IpLiteral.fromInet(network), length, false);
    }
}

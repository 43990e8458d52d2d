package io.trireme.node.linux;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An address range in CIDR notation. Text from the API is parsed into addresses and ranges before
 * it goes into a command, so it cannot carry syntax.
 *
 * @param network has its host bits cleared
 */
public record IpPrefix(InetAddress network, int length) implements Comparable<IpPrefix> {
    /** Excludes what the JDK accepts and Kubernetes does not: short IPv4 forms and zones. */
    private static final Pattern ADDRESS =
            Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]*");

    private static final Pattern CIDR = Pattern.compile("([^/]+)/(\\d{1,3})");

    public IpPrefix {
        byte[] bytes = network.getAddress();
        if (length < 0 || length > bytes.length * 8) {
            throw new IllegalArgumentException("invalid prefix length " + length);
        }
        for (int i = length / 8; i < bytes.length; i++) {
            bytes[i] &= (byte) (0xff00 >> Math.max(0, length - i * 8));
        }
        network = address(bytes);
    }

    /** The range of one address. */
    public static IpPrefix of(InetAddress address) {
        return new IpPrefix(address, address.getAddress().length * 8);
    }

    /** Empty if the text is null or no CIDR. Host bits are ignored. */
    public static Optional<IpPrefix> parse(String text) {
        var parts = CIDR.matcher(text == null ? "" : text.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        int length = Integer.parseInt(parts.group(2));
        return parseAddress(parts.group(1))
                .filter(address -> length <= address.getAddress().length * 8)
                .map(address -> new IpPrefix(address, length));
    }

    /** Empty if the text is null or no IP address. Never resolves a name. */
    public static Optional<InetAddress> parseAddress(String text) {
        if (text == null || !ADDRESS.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public IpFamily family() {
        return IpFamily.of(network);
    }

    public boolean contains(InetAddress address) {
        return IpFamily.of(address) == family() && new IpPrefix(address, length).equals(this);
    }

    public boolean overlaps(IpPrefix other) {
        return contains(other.network) || other.contains(network);
    }

    /** The address after the network address. */
    public InetAddress firstHost() {
        byte[] bytes = network.getAddress();
        bytes[bytes.length - 1] |= 1;
        return address(bytes);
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

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("address of " + bytes.length + " bytes", e);
        }
    }
}

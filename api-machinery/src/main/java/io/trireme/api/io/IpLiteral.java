package io.trireme.api.io;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** Conversions between IP addresses and the JDK's type for them. None looks up a name. */
public final class IpLiteral {
    private IpLiteral() {}

    /** The address, if the text is one; without brackets, and with all its parts. */
    public static Optional<InetAddress> parse(String text) {
        return IpAddress.findStrict(text).map(IpLiteral::toInet);
    }

    /** Reads {@code 10.0.0.0/8}, {@code fd00::/8} or a single address. */
    public static Optional<IpRange> parseRange(String text) {
        if (!IpRange.isCidr(text)) {
            return parse(text)
                    .map(IpLiteral::fromInet)
                    .map(one -> new IpRange(one, one.width(), false));
        }
        return IpRange.find(text)
                .map(range -> new IpRange(fromInet(toInet(range.address())), range.length(), false))
                .filter(range -> range.length() <= range.address().width());
    }

    public static IpAddress fromInet(InetAddress address) {
        byte[] bytes = address.getAddress();
        return new IpAddress(new BigInteger(1, bytes), bytes.length * 8, false);
    }

    /** An IPv4-mapped address becomes an IPv4 one. */
    public static InetAddress toInet(IpAddress address) {
        try {
            return InetAddress.getByAddress(address.bytes());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }
}

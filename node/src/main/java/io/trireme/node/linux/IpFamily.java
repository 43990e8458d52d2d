package io.trireme.node.linux;

import java.net.Inet4Address;
import java.net.InetAddress;

/** An IP version, with the words that nftables has for it. */
public enum IpFamily {
    IPV4(4, "ip"),
    IPV6(6, "ip6");

    private final int version;
    private final String nftHeader;

    IpFamily(int version, String nftHeader) {
        this.version = version;
        this.nftHeader = nftHeader;
    }

    public static IpFamily of(InetAddress address) {
        return address instanceof Inet4Address ? IPV4 : IPV6;
    }

    public int version() {
        return version;
    }

    /** The first word of {@code ip saddr} or {@code ip6 saddr}. */
    public String nftHeader() {
        return nftHeader;
    }

    public String nftAddressType() {
        return "ipv" + version + "_addr";
    }
}

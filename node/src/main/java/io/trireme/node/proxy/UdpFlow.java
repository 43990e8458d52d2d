package io.trireme.node.proxy;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.proxy.Frontend.Protocol;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The conntrack entries that lead from one original destination to one backend. */
record UdpFlow(InetAddress destination, int port, Backend backend) {
    private static final Pattern ENTRY =
            Pattern.compile(
                    " dst=(\\S+) sport=\\d+ dport=(\\d+) .*?src=(\\S+) dst=\\S+ sport=(\\d+) ");

    /** Parses a line of {@code conntrack --dump}. */
    static Optional<UdpFlow> parse(String line) {
        var entry = ENTRY.matcher(line);
        if (!entry.find()) {
            return Optional.empty();
        }
        int port = Integer.parseInt(entry.group(2));
        int backendPort = Integer.parseInt(entry.group(4));
        return IpPrefix.parseAddress(entry.group(3))
                .map(address -> new Backend(address, backendPort))
                .flatMap(backend ->
                        IpPrefix.parseAddress(entry.group(1))
                                .map(destination -> new UdpFlow(destination, port, backend)));
    }

    /**
     * Whether the flow goes to one of the frontends but to none of its backends. That includes a
     * flow that began before the frontend had rules, and so was never translated.
     */
    boolean isStale(Map<Frontend, List<Backend>> backends, Predicate<InetAddress> isNodeAddress) {
        List<Backend> valid = backends.get(Frontend.of(destination, Protocol.UDP, port));
        if (valid == null) {
            valid = backends.get(Frontend.nodePort(IpFamily.of(destination), Protocol.UDP, port));
            return valid != null && !valid.contains(backend) && isNodeAddress.test(destination);
        }
        return !valid.contains(backend);
    }
}

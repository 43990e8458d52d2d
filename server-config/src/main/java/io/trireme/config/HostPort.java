package io.trireme.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;

/**
 * A host and a port, written as {@code 127.0.0.1:6443}, {@code [::1]:6443} or {@code
 * https://a:6443}.
 */
public record HostPort(String host, int port) {
    public static Optional<HostPort> parse(String written) {
        String text = written.strip().replaceFirst("(?i)^https://([^/]*)/?$", "$1");
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            return Optional.empty();
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            return Optional.empty();
        }
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            return port >= 0 && port <= 65_535 && !host.isBlank()
                    ? Optional.of(new HostPort(host, port))
                    : Optional.empty();
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    public URI url() {
        return URI.create("https://" + this);
    }

    public InetSocketAddress socketAddress() {
        return new InetSocketAddress(host, port);
    }

    /** Whether it is a wildcard address, which is valid only for listening. */
    public boolean isEverywhere() {
        InetAddress address = socketAddress().getAddress();
        return address != null && address.isAnyLocalAddress();
    }

    /** The address at which programs on the same machine reach this listener. */
    public HostPort reachedHere() {
        return isEverywhere() ? new HostPort("127.0.0.1", port) : this;
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}

package io.trireme.deploy.command;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.Names;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parsers of the addresses that a user types. */
public final class Addresses {
    private static final Pattern HOST_NAME =
            Pattern.compile("(?![0-9.]+$)[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?");

    private Addresses() {}

    public static String parseHost(String address) {
        String host = address.replaceFirst("^\\[(.*)]$", "$1");
        Optional<IpAddress> ip = IpAddress.findStrict(host);
        if (ip.isPresent() ? ip.get().isUnspecified() : !HOST_NAME.matcher(host).matches()) {
            throw new ConfigException(
                    "\"" + address + "\" is not a machine's IP address or host name; give no port");
        }
        return host;
    }

    public static HostPort parseAddress(String text) {
        String bare = text.strip().replaceFirst("^https://", "").replaceFirst("/$", "");
        return HostPort.parse(bare)
                .or(() -> HostPort.parse(bare + ":6443"))
                .or(() -> IpAddress.findStrict(bare).map(ip -> new HostPort(ip.canonical(), 6443)))
                .filter(server ->
                        server.port() > 0
                                && (IpAddress.findStrict(server.host()).isPresent()
                                        || Names.dns1123Subdomain(
                                                        server.host().toLowerCase(Locale.ROOT))
                                                .isEmpty()))
                .orElseThrow(() ->
                        new ConfigException(
                                "\""
                                        + text
                                        + "\" is not a server's address, such as 192.0.2.11:6443"));
    }
}

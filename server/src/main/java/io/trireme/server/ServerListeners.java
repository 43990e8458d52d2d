package io.trireme.server;

import io.trireme.api.names.IpAddress;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The addresses and ports at which others reach this server, and which no Service may take. */
final class ServerListeners {
    private ServerListeners() {}

    /**
     * Returns each as {@code ADDRESS/PORT}. No Service can have a loopback address.
     *
     * @param endpoint the server's address in the Service {@code kubernetes}. It stands in for
     *     hosts that are names or wildcards
     */
    static List<String> of(ServerConfig config, Optional<String> endpoint) {
        var listeners = new ArrayList<>(List.of(config.apiAdvertise()));
        Optional.ofNullable(config.members().get(config.name())).ifPresent(listeners::add);
        config.etcd().ifPresent(etcd -> listeners.add(etcd.bind()));
        config.virtualIp()
                .findText()
                .ifPresent(ip -> listeners.add(new HostPort(ip, config.apiBind().port())));
        return listeners.stream()
                .flatMap(listener ->
                        Stream.concat(Stream.of(listener.host()), endpoint.stream())
                                .flatMap(host -> IpAddress.find(host).stream())
                                .filter(IpAddress::isGlobalUnicast)
                                .map(ip -> ip.canonical() + "/" + listener.port()))
                .distinct()
                .toList();
    }
}

package io.trireme.apiserver.upstream;

import io.trireme.api.io.IpLiteral;
import io.trireme.api.names.IpRange;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The networks that this server connects to for others: objects name kubelets, pods, Services,
 * webhooks and aggregated servers, and whoever writes such an object must not reach what only the
 * server's own machine can. Cluster addresses often overlap real networks, too. Immutable.
 */
public final class AllowedDestinations {
    /** The entry that allows a {@linkplain Destination#kubelet kubelet} in any network. */
    public static final String KUBELETS = "kubelets";

    private static final AllowedDestinations LOOPBACK = of(List.of("127.0.0.0/8", "::1/128"));
    private static final String LOOPBACK_NAME = "localhost";

    private final List<IpRange> networks;
    private final boolean kubelets;
    private final UnaryOperator<InetAddress> translation;

    private AllowedDestinations(
            List<IpRange> networks, boolean kubelets, UnaryOperator<InetAddress> translation) {
        this.kubelets = kubelets;
        this.translation = translation;
        this.networks = List.copyOf(networks);
    }

    /** Only this machine, through its loopback interface. */
    public static AllowedDestinations loopback() {
        return LOOPBACK;
    }

    /**
     * @param networks such as {@code 10.0.0.0/8}, {@code fd00::/8}, single addresses or {@link
     *     #KUBELETS}
     * @throws IllegalArgumentException if one is no network; the message names it
     */
    public static AllowedDestinations of(List<String> networks) {
        return new AllowedDestinations(
                networks.stream()
                        .filter(text -> !text.equals(KUBELETS))
                        .map(AllowedDestinations::network)
                        .toList(),
                networks.contains(KUBELETS),
                UnaryOperator.identity());
    }

    private static IpRange network(String text) {
        return IpLiteral.parseRange(text)
                .orElseThrow(
                        () -> new IllegalArgumentException("\"" + text + "\" is not a network"));
    }

    /**
     * For pods that are not where their addresses say, as in tests, whose pods listen on loopback
     * and may not name it. It is the translated address that must be allowed.
     */
    public AllowedDestinations translating(UnaryOperator<InetAddress> translation) {
        return new AllowedDestinations(networks, kubelets, translation);
    }

    public boolean allows(InetAddress address) {
        return networks.stream().anyMatch(network -> network.holds(IpLiteral.fromInet(address)));
    }

    /** Loopback and link-local addresses belong to this machine, and so to no other's kubelet. */
    public boolean allowsKubelet(InetAddress address) {
        return allows(address) || (kubelets && IpLiteral.fromInet(address).isGlobalUnicast());
    }

    /**
     * The addresses to dial for a host; dial them and not the name, which may mean others by then.
     * Where nothing but this machine is allowed no name is looked up, since that alone would call a
     * name server.
     *
     * @throws UnknownHostException the name means nothing
     * @throws DestinationRefusedException none of its addresses is in an allowed network
     */
    List<InetAddress> resolve(Destination destination) throws IOException {
        String host = destination.host();
        var addresses = addresses(host).stream().map(translation).toList();
        var allowed =
                addresses.stream()
                        .filter(destination.kubelet() ? this::allowsKubelet : this::allows)
                        .toList();
        if (allowed.isEmpty()) {
            throw new DestinationRefusedException(
                    addresses.stream()
                            .map(InetAddress::getHostAddress)
                            .map(address -> address.equals(host) ? host : host + " " + address)
                            .collect(Collectors.joining(", ")),
                    this);
        }
        return allowed;
    }

    private List<InetAddress> addresses(String host) throws IOException {
        var literal = IpLiteral.parse(host);
        if (literal.isPresent()) {
            return List.of(literal.get());
        }
        if (host.equalsIgnoreCase(LOOPBACK_NAME)) {
            return List.of(InetAddress.getLoopbackAddress());
        }
        if (networks.stream().allMatch(network -> network.address().isLoopback())) {
            throw new DestinationRefusedException(host, this);
        }
        return List.of(InetAddress.getAllByName(host));
    }

    @Override
    public String toString() {
        return networks.stream().map(IpRange::toString).collect(Collectors.joining(","));
    }

    /** The host lies outside of all allowed networks. */
    public static final class DestinationRefusedException extends IOException {
        private static final long serialVersionUID = 1;

        DestinationRefusedException(String host, AllowedDestinations allowed) {
            super(
                    "this API server may not call "
                            + host
                            + ", only addresses in "
                            + allowed
                            + " (allowed-destinations)");
        }
    }
}

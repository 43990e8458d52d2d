package io.trireme.operations.virtualip;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

import io.trireme.common.pem.Pem;
import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.node.announce.Announcer;
import io.trireme.node.announce.VirtualIp;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.SocketNamespace;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.security.cert.CertificateParsingException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** This server as a candidate for {@code api-virtual-ip}. Without that key it does nothing. */
public final class ApiVirtualIp implements AutoCloseable {
    private Optional<VirtualIp> election = Optional.empty();
    private volatile BooleanSupplier ready = () -> false;
    private volatile BooleanSupplier yields = () -> false;

    private ApiVirtualIp() {}

    /**
     * Adds the address to the API server's certificate if it lacks it.
     *
     * @throws ConfigException if the CA keys are not here
     */
    public static void certify(ServerConfig config, Instant now) throws IOException {
        Optional<InetAddress> address = config.virtualIp().address();
        if (address.isEmpty() || isCertified(config, address.get())) {
            return;
        }
        String text = config.virtualIp().findText().orElseThrow();
        if (!SharedSecrets.readPresent(config.pkiDir()).missing().isEmpty()) {
            throw new ConfigException(
                    "%s does not name api-virtual-ip %s; where the CA keys are, run: %s --dir DIR --server %s=%s"
                            .formatted(
                                    config.apiCertificate(),
                                    text,
                                    CommandHint.of("pki"),
                                    config.name(),
                                    text));
        }
        ClusterPki.issueMachine(config.pkiDir(), config.name(), List.of(text), now);
    }

    private static boolean isCertified(ServerConfig config, InetAddress address)
            throws IOException {
        var certificate = Pem.certificates(Files.readAllBytes(config.apiCertificate())).getFirst();
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .flatMap(name -> IpPrefix.parseAddress(String.valueOf(name.get(1))).stream())
                    .anyMatch(address::equals);
        } catch (CertificateParsingException e) {
            throw new IOException("cannot read the names in " + config.apiCertificate(), e);
        }
    }

    /**
     * Joins the election, but is no candidate before {@link #holdWhile}.
     *
     * @throws ConfigException if this machine cannot hold the address
     */
    public static ApiVirtualIp open(
            ServerConfig config, RandomGenerator random, MetricRegistry metrics)
            throws IOException {
        var opened = new ApiVirtualIp();
        if (config.virtualIp().address().isEmpty()) {
            return opened;
        }
        InetAddress address = config.virtualIp().address().get();
        var announcer =
                new Announcer.Config(
                        SocketNamespace.OF_THIS_PROCESS,
                        requireDevice(address),
                        ElectionKeys.ofApi(config),
                        random);
        VirtualIp election;
        try {
            election =
                    VirtualIp.open(
                            announcer,
                            address,
                            () -> opened.ready.getAsBoolean(),
                            () -> opened.yields.getAsBoolean());
        } catch (IOException e) {
            throw new ConfigException(
                    "api-virtual-ip needs an Ethernet device, CAP_NET_RAW and CAP_NET_ADMIN (docs/tasks/load-balancers.md): "
                            + e.getMessage(),
                    e);
        }
        opened.election = Optional.of(election);
        Gauge<Integer> held = () -> election.isHeld() ? 1 : 0;
        metrics.register("trireme_api_virtual_ip_held", held);
        return opened;
    }

    /** The device in whose subnet the address is. The address itself may be left from a crash. */
    public static String requireDevice(InetAddress address) throws IOException {
        for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
            for (InterfaceAddress own : device.getInterfaceAddresses()) {
                if (!own.getAddress().equals(address)
                        && new IpPrefix(own.getAddress(), own.getNetworkPrefixLength())
                                .contains(address)) {
                    return device.getName();
                }
            }
        }
        // Not a ConfigException: after a power failure the machine may get its address later.
        throw new IOException(
                "api-virtual-ip "
                        + address.getHostAddress()
                        + " is in none of this machine's subnets");
    }

    /**
     * @param isReady must not block
     * @param shouldYield likewise; whether to give the address up at once
     */
    public void holdWhile(BooleanSupplier isReady, BooleanSupplier shouldYield) {
        yields = shouldYield;
        ready = isReady;
    }

    @Override
    public void close() {
        election.ifPresent(VirtualIp::close);
    }
}

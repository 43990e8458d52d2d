package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The default address of the cluster DNS: the tenth of the {@code kubernetes} ServiceCIDR. It is
 * stored, so that the agent can start without a control plane.
 */
final class ClusterDnsAddress {
    private static final Logger log = LoggerFactory.getLogger(ClusterDnsAddress.class);
    static final String FILE = "cluster-dns";
    private static final Duration RECHECK_TIMEOUT = Duration.ofDays(1);

    private final ApiClient client;
    private final DataDirectory directory;

    ClusterDnsAddress(ApiClient client, DataDirectory directory) {
        this.client = client;
        this.directory = directory;
    }

    Optional<InetAddress> findStored() throws IOException {
        return directory.find(FILE, ClusterDnsAddress::parse);
    }

    private static InetAddress parse(byte[] file) {
        return IpAddress.findStrict(new String(file, UTF_8).strip())
                .map(address -> InetAddress.ofLiteral(address.canonical()))
                .orElseThrow(() -> new IllegalArgumentException("no IP address"));
    }

    InetAddress fetchAndStore(Deadline deadline) throws IOException, InterruptedException {
        InetAddress address = Retries.until(deadline, "read the Service range", this::fetch);
        directory.write(FILE, (address.getHostAddress() + "\n").getBytes(UTF_8));
        return address;
    }

    /** Compares a stored address with the cluster's, as soon as a server responds. */
    void recheck(InetAddress inUse) throws InterruptedException {
        try {
            InetAddress address = fetchAndStore(Deadline.in(RECHECK_TIMEOUT));
            if (!address.equals(inUse)) {
                log.atWarn()
                        .addKeyValue("clusterDns", address.getHostAddress())
                        .log(
                                "the Service range changed; restart the agent to move the cluster DNS");
            }
        } catch (IOException | ApiClientException | AgentConfigException e) {
            log.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot check the stored cluster DNS address");
        }
    }

    private InetAddress fetch() throws IOException, InterruptedException {
        ServiceCIDR ranges =
                client.resource(ServiceCIDR.class)
                        .find("", "kubernetes")
                        .orElseThrow(() -> new IOException("ServiceCIDR kubernetes not found"));
        return tenthOf(ranges.getSpec().getCidrs().getFirst());
    }

    static InetAddress tenthOf(String cidr) {
        return IpRange.find(cidr)
                .flatMap(NodeAgentNames::findClusterDns)
                .map(address -> InetAddress.ofLiteral(address.canonical()))
                .orElseThrow(() ->
                        new AgentConfigException(
                                "the Service range "
                                        + cidr
                                        + " has no tenth address; set --cluster-dns"));
    }
}

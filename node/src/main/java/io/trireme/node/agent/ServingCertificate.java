package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.IpAddress;
import io.trireme.client.retry.Backoff;
import io.trireme.node.NodeContext;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The kubelet's serving certificate, requested in the background and rotated. */
final class ServingCertificate implements AutoCloseable {
    /** The servers delete a request that is pending for longer. */
    private static final Duration APPROVAL_TIMEOUT = Duration.ofHours(24);

    private final CertificateRotation rotation;

    private ServingCertificate(CertificateRotation rotation) {
        this.rotation = rotation;
    }

    /**
     * @param user receives the stored certificate, if it is for this node, and each new one
     */
    static ServingCertificate open(
            NodeContext node, DataDirectory directory, Consumer<Credential> user)
            throws IOException {
        var wanted = NodeCertificate.serving(node.nodeName(), node.nodeAddress());
        Optional<Credential> stored =
                directory
                        .find(wanted.fileName(), Credential::parse)
                        .filter(credential -> wanted.matches(credential.certificate()));
        stored.ifPresent(user);
        var rotation = new CertificateRotation(wanted, directory, node.clock(), node.random());
        rotation.start(stored, _ -> request(node, wanted), user);
        return new ServingCertificate(rotation);
    }

    private static Credential request(NodeContext node, NodeCertificate wanted)
            throws IOException, InterruptedException {
        var deadline = Deadline.after(APPROVAL_TIMEOUT);
        // The approver compares the request with the Node's addresses, so they must come first.
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
        while (!Retries.until(deadline, "read the Node", () -> reportsAddress(node))) {
            Thread.sleep(backoff.next());
        }
        return CertificateRequests.obtain(node.client(), wanted, deadline);
    }

    private static boolean reportsAddress(NodeContext node) throws InterruptedException {
        var own = IpAddress.find(node.nodeAddress().getHostAddress());
        return node.client().resource(Node.class).find("", node.nodeName()).stream()
                .flatMap(found -> Stream.ofNullable(found.getStatus()))
                .flatMap(status -> status.getAddresses().stream())
                .anyMatch(address -> IpAddress.find(address.getAddress()).equals(own));
    }

    @Override
    public void close() {
        rotation.close();
    }
}
